package network.assay.oracle.tools;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import network.assay.contracts.client.assay.DeploymentException;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.client.send.TxOutcome;
import network.assay.contracts.client.store.StoreException;
import network.assay.contracts.protocol.ProtocolException;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.JsonProblem;
import picocli.CommandLine;

/** Turns the failures that a user can act on into one sentence and an exit code. */
final class Failures {
  private static final int FAILED = 1;
  private static final int UNUSABLE_INPUT = 3;

  private Failures() {}

  static int explain(Exception e, CommandLine command, CommandLine.ParseResult parsed)
      throws Exception {
    int code =
        switch (e) {
          case RpcException _, DeploymentException _, TxOutcome.TxFailed _ -> FAILED;
          case IOException _, UncheckedIOException _ -> FAILED;
          case ConfigProblem _, JsonProblem _, StoreException _ -> UNUSABLE_INPUT;
          case ProtocolException _, IllegalArgumentException _ -> UNUSABLE_INPUT;
          default -> throw e;
        };
    if (parsed.expandedArgs().contains("--json")) {
      command.getOut().println(Json.write(Map.of("error", String.valueOf(e.getMessage()))));
    } else {
      command.getErr().println("assay: " + e.getMessage());
    }
    return code;
  }
}
