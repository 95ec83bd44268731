// A stand-in for libnvidia-nscq.so.2. SWITCHES, MODE and CODE are defined when it is compiled.
#include <stdint.h>
#include <stdio.h>
#include <string.h>

typedef struct { uint8_t bytes[16]; } uuid;
typedef struct { int8_t code; void *session; } created;
typedef struct { uint32_t size; uint8_t bytes[0x2000]; } report;
typedef struct { uint8_t bytes[0x1400]; uint32_t size; } certificates;

static uint8_t nonce[32];

created nscq_session_create(uint32_t flags) { return (created){flags == 1 ? 0 : -5, nonce}; }

int8_t nscq_session_set_input(void *session, uint32_t flags, void *input, uint32_t size) {
  if (session != nonce || size != sizeof nonce) return -5;
  memcpy(nonce, input, size);
  return 0;
}

int8_t nscq_uuid_to_label(const uuid *id, char *label, uint32_t flags) {
  snprintf(label, 64, "SWX-%d", id->bytes[0]);
  return 0;
}

// A report has its switch's number first and the nonce last, and fills its whole buffer.
int8_t nscq_session_path_observe(void *session, const char *path, void *callback, void *data, uint32_t flags) {
  int number;
  char leaf[32];
  if (strcmp(path, "/drv/nvswitch/{device}/uuid") == 0) {
    for (uuid id = {{0}}; id.bytes[0] < SWITCHES; id.bytes[0]++) {
      ((void (*)(uuid *, int8_t, uuid *, void *))callback)(&id, 0, &id, data);
    }
  } else if (sscanf(path, "/SWX-%d/config/%31s", &number, leaf) != 2) {
    return -2;
  } else if (strcmp(leaf, "pcie_mode") == 0) {
    ((void (*)(uuid *, int8_t, int8_t, void *))callback)(NULL, 0, number == 2 ? MODE : 3, data);
  } else if (strcmp(leaf, "attestation_report") == 0) {
    report signed_report = {0x2000, {number}};
    memcpy(signed_report.bytes + 0x2000 - sizeof nonce, nonce, sizeof nonce);
    ((void (*)(uuid *, int8_t, report, void *))callback)(NULL, CODE, signed_report, data);
  } else if (strcmp(leaf, "certificate") == 0) {
    ((void (*)(uuid *, int8_t, certificates, void *))callback)(NULL, 0, (certificates){"chain", 5}, data);
  } else {
    return -1;
  }
  return 0;
}
