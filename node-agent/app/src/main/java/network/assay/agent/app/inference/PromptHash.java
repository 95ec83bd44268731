package network.assay.agent.app.inference;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.protocol.Keccak;
import network.assay.contracts.protocol.inference.Payload;
import network.assay.contracts.wire.ResponseOpening;
import network.assay.oracle.inference.catalog.ListedModel;
import network.assay.oracle.inference.chat.Transcript;
import network.assay.oracle.inference.workload.Call;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/** Identifies what a model reads, whatever the request's salt, wallet or sampler. */
final class PromptHash {
  private PromptHash() {}

  static Bytes32 of(HostedModel model, Call call) {
    return of(model.listing(), call.body(), model.engine().codec().promptTokens(call));
  }

  static Bytes32 of(ListedModel model, ResponseOpening content) {
    return of(
        model,
        Payload.parse(content.getPayload().toByteArray()).body(),
        Transcript.decode(content.getTranscript().toByteArray()).map(Transcript::prompt));
  }

  private static Bytes32 of(ListedModel model, byte[] body, Optional<int[]> tokens) {
    Bytes input = Bytes.start().raw(model.id());
    tokens.ifPresentOrElse(ids -> IntStream.of(ids).forEach(input::u32), () -> input.raw(body));
    images(model, body).forEach(input::raw);
    return Keccak.hash(input.toArray());
  }

  /** The hashes of a request's images, whose tokens are only placeholders. */
  static List<Bytes32> images(ListedModel model, byte[] body) {
    if (!model.manifest().modelKind().readsImages()) {
      return List.of();
    }
    try {
      return JsonMapper.shared().readTree(body).path("messages").findValues("image_url").stream()
          .map(image -> Keccak.hashUtf8(image.toString()))
          .toList();
    } catch (JacksonException _) {
      // The workload refuses a malformed request, with a better message.
      return List.of();
    }
  }
}
