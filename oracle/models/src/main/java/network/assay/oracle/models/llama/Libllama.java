package network.assay.oracle.models.llama;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BOOLEAN;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The functions of llama.h that an audit needs. Not thread-safe. */
@SuppressWarnings("restricted")
final class Libllama {
  /** Room for either parameter struct. C passes large structs in memory, so spare room is safe. */
  private static final MemoryLayout PARAMS =
      MemoryLayout.structLayout(MemoryLayout.sequenceLayout(64, JAVA_LONG));

  /** {@code llama_batch}: the token count and six pointers. */
  static final MemoryLayout BATCH =
      MemoryLayout.structLayout(
          JAVA_INT, MemoryLayout.paddingLayout(4), MemoryLayout.sequenceLayout(6, ADDRESS));

  private static final int N_CTX = 0;
  private static final int N_BATCH = 1;
  private static final int N_UBATCH = 2;

  /** The defaults of {@code llama_context_params} from n_ctx to n_rs_seq. */
  private static final List<Integer> FIRST_DEFAULTS = List.of(512, 2048, 512, 1, 0);

  /** Those from n_threads to flash_attn_type. Newer builds have more fields before them. */
  private static final List<Integer> THREAD_DEFAULTS = List.of(4, 4, 0, -1, -1, -1, -1);

  private final SymbolLookup symbols;
  private final Map<String, FunctionDescriptor> signatures = new HashMap<>();
  private final Map<String, MethodHandle> functions = new HashMap<>();

  Libllama(Path library) {
    symbols = SymbolLookup.libraryLookup(library, Arena.global());
    declare("ggml_backend_reg_count", JAVA_LONG);
    declare("ggml_backend_load_all_from_path", null, ADDRESS);
    declare("ggml_backend_dev_by_name", ADDRESS, ADDRESS);
    declare("llama_backend_init", null);
    declare("llama_model_default_params", PARAMS);
    declare("llama_context_default_params", PARAMS);
    declare("llama_model_load_from_file", ADDRESS, ADDRESS, PARAMS);
    declare("llama_init_from_model", ADDRESS, ADDRESS, PARAMS);
    declare("llama_free", null, ADDRESS);
    declare("llama_model_get_vocab", ADDRESS, ADDRESS);
    declare("llama_vocab_n_tokens", JAVA_INT, ADDRESS);
    declare("llama_get_memory", ADDRESS, ADDRESS);
    declare("llama_memory_clear", null, ADDRESS, JAVA_BOOLEAN);
    declare("llama_memory_seq_rm", JAVA_BOOLEAN, ADDRESS, JAVA_INT, JAVA_INT, JAVA_INT);
    declare("llama_memory_seq_pos_min", JAVA_INT, ADDRESS, JAVA_INT);
    declare("llama_decode", JAVA_INT, ADDRESS, BATCH);
    declare("llama_get_logits_ith", ADDRESS, ADDRESS, JAVA_INT);
    declare("llama_sampler_init_grammar", ADDRESS, ADDRESS, ADDRESS, ADDRESS);
    declare("llama_sampler_apply", null, ADDRESS, ADDRESS);
    declare("llama_sampler_accept", null, ADDRESS, JAVA_INT);
    declare("llama_sampler_free", null, ADDRESS);
  }

  /** Loads a model, with all layers on the GPUs if there are any and {@code gpu} is true. */
  MemorySegment loadModel(Path weights, Path backends, boolean gpu, List<String> devices) {
    Arena arena = Arena.global();
    var _ = threadsField(pointer("llama_context_default_params", arena));
    if (number("ggml_backend_reg_count") == 0) {
      call("ggml_backend_load_all_from_path", arena.allocateFrom(backends.toString()));
    }
    call("llama_backend_init");
    MemorySegment defaults = pointer("llama_model_default_params", arena);
    if (!gpu || !devices.isEmpty()) {
      MemorySegment list = arena.allocate(ADDRESS, devices.size() + 1L);
      for (int i = 0; i < devices.size(); i++) {
        list.setAtIndex(
            ADDRESS, i, pointer("ggml_backend_dev_by_name", arena.allocateFrom(devices.get(i))));
      }
      defaults.set(ADDRESS, 0, list);
    }
    return pointer("llama_model_load_from_file", arena.allocateFrom(weights.toString()), defaults);
  }

  MemorySegment newContext(MemorySegment model, int tokens, int batchTokens, int threads) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment params = pointer("llama_context_default_params", arena);
      int threadsField = threadsField(params);
      params.setAtIndex(JAVA_INT, N_CTX, tokens);
      params.setAtIndex(JAVA_INT, N_BATCH, batchTokens);
      params.setAtIndex(JAVA_INT, N_UBATCH, batchTokens);
      params.setAtIndex(JAVA_INT, threadsField, threads);
      params.setAtIndex(JAVA_INT, threadsField + 1L, threads);
      return pointer("llama_init_from_model", model, params);
    }
  }

  /** Fields move between builds, and the defaults show where they are. */
  static int threadsField(MemorySegment contextDefaults) {
    List<Integer> found = Arrays.stream(contextDefaults.toArray(JAVA_INT)).boxed().toList();
    int field = Collections.indexOfSubList(found, THREAD_DEFAULTS);
    if (field < 0 || Collections.indexOfSubList(found, FIRST_DEFAULTS) != 0) {
      throw new IllegalStateException(
          "This libllama has an unknown structure layout. Install llama.cpp 1.0.0 or build "
              + LlamaInstallation.BUILD
              + ".");
    }
    return field;
  }

  /** Calls a function that returns a struct or a pointer, and fails if the pointer is null. */
  MemorySegment pointer(String name, Object... arguments) {
    if (call(name, arguments) instanceof MemorySegment result && result.address() != 0) {
      return result;
    }
    throw new IllegalStateException(name + " failed.");
  }

  long number(String name, Object... arguments) {
    if (call(name, arguments) instanceof Number result) {
      return result.longValue();
    }
    throw new IllegalStateException(name + " returned no number.");
  }

  @Nullable Object call(String name, Object... arguments) {
    MethodHandle function =
        functions.computeIfAbsent(
            name,
            _ ->
                Linker.nativeLinker()
                    .downcallHandle(symbols.findOrThrow(name), signatures.get(name)));
    try {
      return function.invokeWithArguments(arguments);
    } catch (Throwable failure) {
      throw new IllegalStateException(name + " failed: " + failure, failure);
    }
  }

  private void declare(String name, @Nullable MemoryLayout result, MemoryLayout... arguments) {
    signatures.put(
        name,
        result == null
            ? FunctionDescriptor.ofVoid(arguments)
            : FunctionDescriptor.of(result, arguments));
  }
}
