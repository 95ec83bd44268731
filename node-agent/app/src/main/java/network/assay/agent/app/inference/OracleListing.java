package network.assay.agent.app.inference;

import com.google.protobuf.ByteString;
import java.util.List;
import network.assay.contracts.protocol.Bytes32;
import network.assay.contracts.wire.AuditedModels;

/** One answer of an oracle to {@code ListModels}. */
record OracleListing(AuditedModels audited, long readAtMs) {
  boolean has(Bytes32 model) {
    return indexOf(model) >= 0;
  }

  /** Whether the model is loading, or its engine fails. Zero stands for every model. */
  boolean isDownFor(Bytes32 model) {
    List<ByteString> down = audited.getDownModelsList();
    return down.contains(bytes(model)) || down.contains(bytes(Bytes32.ZERO));
  }

  int contextTokens(Bytes32 model) {
    int index = indexOf(model);
    int stated = index < audited.getContextTokensCount() ? audited.getContextTokens(index) : 0;
    return stated > 0 ? stated : Integer.MAX_VALUE;
  }

  int rules(Bytes32 model) {
    int index = indexOf(model);
    return index < audited.getModelRulesCount() ? audited.getModelRules(index) : audited.getRules();
  }

  /** Unlike the version for a model, this one says nothing about a reference server. */
  int newestRules() {
    return audited.getRules();
  }

  private int indexOf(Bytes32 model) {
    return audited.getModelsList().indexOf(bytes(model));
  }

  private static ByteString bytes(Bytes32 model) {
    return ByteString.copyFrom(model.toArray());
  }
}
