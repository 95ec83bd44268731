// A stand-in for libnvidia-ml.so.1 with one H100 in confidential mode. The test signs its reports, behind a socket.
#include <stdint.h>
#include <stdio.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

enum { SUCCESS = 0, NOT_SUPPORTED = 3, UNKNOWN = 999 };

struct report {
  unsigned has_cec_report, size, cec_size;
  unsigned char nonce[0x20], bytes[0x2000], cec_bytes[0x1000];
};

struct certificates {
  unsigned size, attestation_size;
  unsigned char chain[0x1000], attestation_chain[0x1400];
};

// A request of 32 bytes is a nonce, and gets a report. An empty request gets the certificates.
static int ask(const void *request, size_t request_size, void *response, size_t size_max, unsigned *size) {
  struct sockaddr_un address = {AF_UNIX, "/private/gpu.sock"};
  int peer = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
  ssize_t received = 0;
  if (connect(peer, (struct sockaddr *)&address, sizeof address) == 0 &&
      send(peer, request, request_size, MSG_NOSIGNAL) >= 0 && shutdown(peer, SHUT_WR) == 0) {
    received = recv(peer, response, size_max, MSG_WAITALL);
  }
  close(peer);
  *size = received > 0 ? received : 0;
  return received > 0 ? SUCCESS : UNKNOWN;
}

int nvmlDeviceGetConfComputeGpuAttestationReport(void *device, struct report *out) {
  return ask(out->nonce, sizeof out->nonce, out->bytes, sizeof out->bytes, &out->size);
}

int nvmlDeviceGetConfComputeGpuCertificate(void *device, struct certificates *out) {
  return ask("", 0, out->attestation_chain, sizeof out->attestation_chain, &out->attestation_size);
}

int nvmlSystemGetConfComputeState(unsigned out[3]) {
  out[0] = 2;  // The production environment.
  out[1] = 1;  // Confidential mode is on.
  out[2] = 0;  // DevTools mode is off.
  return SUCCESS;
}

int nvmlDeviceGetCount_v2(unsigned *count) {
  *count = 1;
  return SUCCESS;
}

int nvmlDeviceGetHandleByIndex_v2(unsigned index, void **device) {
  static char card;
  *device = &card;
  return SUCCESS;
}

int nvmlDeviceGetUUID(void *device, char *text, unsigned size) {
  snprintf(text, size, "GPU-11111111-2222-3333-4444-555555555555");
  return SUCCESS;
}

int nvmlDeviceGetName(void *device, char *text, unsigned size) {
  snprintf(text, size, "Simulated H100");
  return SUCCESS;
}

// The total, free and used bytes.
int nvmlDeviceGetMemoryInfo(void *device, uint64_t out[3]) {
  out[0] = out[1] = UINT64_C(80) << 30;
  out[2] = 0;
  return SUCCESS;
}

int nvmlInit_v2(void) { return SUCCESS; }
int nvmlShutdown(void) { return SUCCESS; }
int nvmlDeviceGetUtilizationRates(void *device, void *out) { return NOT_SUPPORTED; }
int nvmlDeviceGetPowerUsage(void *device, void *out) { return NOT_SUPPORTED; }
int nvmlDeviceGetTemperature(void *device, int sensor, void *out) { return NOT_SUPPORTED; }
int nvmlDeviceGetTotalEnergyConsumption(void *device, void *out) { return NOT_SUPPORTED; }
