// CUDA's driver and one card, emulated on the processor, for tests alone: our kernels are compiled as C++ between the two halves of this
// file. Written from NVIDIA's documents ("CUDA Driver API"; "PTX ISA", fragments of mma.m16n8k32 and mma.m16n8k16), not from the kernels.
#include <setjmp.h>
#include <ucontext.h>

#include <cstdlib>
#include <cstring>
#include <map>
#include <string>
#include <vector>

struct Dim {
  unsigned x;
};
static unsigned current;
static Dim blockIdx, blockDim;
#define threadIdx (Dim{current})
#define __global__
#define __device__
#define __forceinline__ inline
#define __constant__ static const
#define __shared__ static
#define __launch_bounds__(threads)

// A thread begins by its context and is left and taken up by jumps, which need no system call.
static jmp_buf scheduler, left_at[256];
static void pause_thread() {
  if (_setjmp(left_at[current]) == 0) _longjmp(scheduler, 1);
}

struct Barrier {
  unsigned size, arrived, phase;
  void wait() {
    unsigned before = phase;
    if (++arrived == size) {
      arrived = 0;
      phase++;
    }
    while (phase == before) pause_thread();
  }
};
static Barrier block_barrier, warp_barrier[8];
static void __syncthreads() { block_barrier.wait(); }

static unsigned __float_as_uint(float value) {
  unsigned bits;
  memcpy(&bits, &value, 4);
  return bits;
}

// A warp's product, from the tables of the PTX ISA: element i of a lane's registers lies at (row, column) of its matrix.
template <typename T, typename E, int K, typename Read>
static void mma(T* d, const unsigned* a, const unsigned* b, Read read) {
  const int per = 4 / sizeof(E);  // elements a register
  unsigned warp = current / 32, lane = current % 32;
  int group = lane >> 2, member = lane % 4;
  static float of_a[8][16][K], of_b[8][K][8];  // exact: operands are small integers
  const E *mine_a = (const E*)a, *mine_b = (const E*)b;
  for (int i = 0; i < 4 * per; i++) {
    int row = (i / per) % 2 == 0 ? group : group + 8;
    int column = member * per + i % per + (i < 2 * per ? 0 : K / 2);
    of_a[warp][row][column] = read(mine_a[i]);
  }
  for (int i = 0; i < 2 * per; i++) {
    of_b[warp][member * per + i % per + (i < per ? 0 : K / 2)][group] = read(mine_b[i]);
  }
  warp_barrier[warp].wait();
  for (int i = 0; i < 4; i++) {
    int row = lane / 4 + (i < 2 ? 0 : 8), column = lane % 4 * 2 + i % 2;
    for (int k = 0; k < K; k++) d[i] += (T)(of_a[warp][row][k] * of_b[warp][k][column]);
  }
  warp_barrier[warp].wait();
}

static float byte(signed char value) { return value; }
static float bf16(unsigned short value) {
  unsigned bits = (unsigned)value << 16;
  float number;
  memcpy(&number, &bits, 4);
  return number;
}
#define MMA_S8(d, a, b) mma<int, signed char, 32>(d, a, b, byte)
#define MMA_BF16(d, a, b) mma<float, unsigned short, 16>(d, a, b, bf16)

// KERNELS

static void** arguments;
template <typename T>
static T at(int i) {
  return *(T*)arguments[i];
}

static const std::map<std::string, void (*)()> KERNELS = {
    {"row_keys", [] { row_keys(at<u8*>(0), at<u32>(1), at<u32>(2), at<u32>(3), at<u32*>(4), at<u32>(5)); }},
    {"operands_s8", [] { operands_s8(at<u32*>(0), at<u32>(1), at<u32>(2), at<signed char*>(3)); }},
    {"operands_bf16", [] { operands_bf16(at<u32*>(0), at<u32>(1), at<u32>(2), at<unsigned short*>(3)); }},
    {"chunk_leaves", [] { chunk_leaves(at<u32*>(0), at<u64>(1), at<u64>(2), at<u64>(3), at<u64*>(4)); }},
    {"memory_leaves", [] { memory_leaves(at<u64*>(0), at<u64>(1), at<u64*>(2)); }},
    {"tree_level", [] { tree_level(at<u64*>(0), at<u64>(1), at<u64>(2), at<u64>(3), at<u64>(4), at<u64>(5)); }},
    {"gather_roots", [] { gather_roots(at<u64*>(0), at<u64>(1), at<u64>(2), at<u64>(3), at<u64*>(4), at<u64>(5)); }},
    {"fill_layer", [] { fill_layer(at<u32*>(0), at<u32>(1), at<u64>(2), at<u32*>(3)); }},
    {"gemm_s8", [] { gemm_s8(at<u8*>(0), at<u8*>(1), at<int*>(2), at<u32>(3), at<u32>(4)); }},
    {"gemm_bf16", [] { gemm_bf16(at<u8*>(0), at<u8*>(1), at<int*>(2), at<u32>(3), at<u32>(4)); }},
};

static void (*running)();
enum State { NEW, BEGUN, DONE };
static State states[256];
static void fiber() {
  running();
  states[current] = DONE;
  _longjmp(scheduler, 1);
}

static void run_block(unsigned threads) {
  static std::vector<std::vector<char>> stacks(256, std::vector<char>(1 << 16));
  static ucontext_t fibers[256];
  block_barrier = {threads, 0, 0};
  for (Barrier& barrier : warp_barrier) barrier = {32, 0, 0};
  for (unsigned i = 0; i < threads; i++) {
    states[i] = NEW;
    getcontext(&fibers[i]);
    fibers[i].uc_stack.ss_sp = stacks[i].data();
    fibers[i].uc_stack.ss_size = stacks[i].size();
    fibers[i].uc_link = nullptr;
    makecontext(&fibers[i], fiber, 0);
  }
  static unsigned left;  // static: a jump back leaves it as it is
  for (left = threads; left > 0;) {
    left = 0;
    for (current = 0; current < threads; current++) {
      if (states[current] == DONE) continue;
      if (_setjmp(scheduler) == 0) {
        if (states[current] == BEGUN) _longjmp(left_at[current], 1);
        states[current] = BEGUN;
        setcontext(&fibers[current]);
      }
      left += states[current] != DONE;
    }
  }
}

extern "C" {
static int error_in_init = 0;
int emulateInitError(int error) { return error_in_init = error, 0; }
int cuInit(int) { return error_in_init; }
int cuDeviceGet(int* device, int number) { return *device = 0, number == 0 ? 0 : 101; }
int cuDeviceGetName(char* text, int length, int) { return strncpy(text, "Emulated card", length), 0; }
int cuDeviceTotalMem_v2(size_t* bytes, int) { return *bytes = 1 << 30, 0; }
int cuDeviceGetAttribute(int* value, int attribute, int) { return *value = attribute == 75 ? 8 : attribute == 76 ? 6 : -1, 0; }
int cuDevicePrimaryCtxRetain(void** context, int) { return *context = (void*)1, 0; }
int cuDevicePrimaryCtxRelease_v2(int) { return 0; }
int cuCtxSetCurrent(void* context) { return context == (void*)1 ? 0 : 201; }
int cuModuleLoadData(void** module, const void*) { return *module = (void*)2, 0; }
int cuModuleUnload(void* module) { return module == (void*)2 ? 0 : 400; }
int cuModuleGetFunction(void** function, void*, const char* name) {
  auto found = KERNELS.find(name);
  if (found == KERNELS.end()) return 500;
  *function = (void*)found->second;
  return 0;
}
int cuMemAlloc_v2(void** memory, size_t bytes) {
  if (bytes > 1 << 28) return 2;
  *memory = aligned_alloc(256, (bytes + 255) / 256 * 256);
  return 0;
}
int cuMemFree_v2(void* memory) { return free(memory), 0; }
int cuMemcpyHtoD_v2(void* to, const void* from, size_t bytes) { return memcpy(to, from, bytes), 0; }
int cuMemcpyDtoH_v2(void* to, const void* from, size_t bytes) { return memcpy(to, from, bytes), 0; }
int cuLaunchKernel(void* function, unsigned groups, unsigned, unsigned, unsigned threads, unsigned, unsigned, unsigned, void*, void** values, void**) {
  arguments = values;
  running = (void (*)())function;
  blockDim.x = threads;
  bool waits = running == KERNELS.at("gemm_s8") || running == KERNELS.at("gemm_bf16");
  for (blockIdx.x = 0; blockIdx.x < groups; blockIdx.x++) {
    if (waits) {
      run_block(threads);
    } else {
      for (current = 0; current < threads; current++) running();
    }
  }
  return 0;
}

// cuBLASLt, from NVIDIA's "cuBLAS" manual: matrices are stored by columns, and integer tensor kernels need A transposed.
struct Layout {
  int type;
  long rows, columns, leading;
};
static int error_in_products;
int emulateWrongProducts(int error) { return error_in_products = error, 0; }
int cublasLtCreate(void** handle) { return *handle = (void*)3, 0; }
int cublasLtDestroy(void* handle) { return handle == (void*)3 ? 0 : 1; }
int cublasLtMatmulDescCreate(int** transposed, int compute, int scale) { return *transposed = new int(0), compute == 72 && scale == 10 ? 0 : 15; }
int cublasLtMatmulDescSetAttribute(int* transposed, int attribute, const int* value, size_t bytes) {
  return attribute == 3 && bytes == 4 ? (*transposed = *value, 0) : 7;
}
int cublasLtMatmulDescDestroy(int* transposed) { return delete transposed, 0; }
int cublasLtMatrixLayoutCreate(Layout** layout, int type, long rows, long columns, long leading) {
  return *layout = new Layout{type, rows, columns, leading}, 0;
}
int cublasLtMatrixLayoutDestroy(Layout* layout) { return delete layout, 0; }
int cublasLtMatmul(void*, int* transposed, const int* alpha, const signed char* a, Layout* la, const signed char* b, Layout* lb, const int* beta,
                   const int* c, Layout* lc, int* d, Layout* ld, const void*, void*, size_t, void*) {
  if (*transposed != 1 || la->type != 3 || lb->type != 3 || lc->type != 10 || ld->type != 10) return 15;
  if (la->rows != lb->rows || ld->rows != la->columns || ld->columns != lb->columns) return 7;
  for (long j = 0; j < ld->columns; j++) {
    for (long i = 0; i < ld->rows; i++) {
      int sum = error_in_products;
      for (long k = 0; k < la->rows; k++) sum += a[i * la->leading + k] * b[j * lb->leading + k];
      d[j * ld->leading + i] = *alpha * sum + (*beta ? *beta * c[j * lc->leading + i] : 0);
    }
  }
  return 0;
}
}
