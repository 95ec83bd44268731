package network.assay.contracts.cli.network;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import network.assay.contracts.client.assay.CheckResult;
import network.assay.contracts.client.assay.Deployment;
import network.assay.contracts.client.check.DeploymentCheck;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.service.ConfigProblem;
import network.assay.contracts.service.Json;
import network.assay.contracts.service.compose.ComposeProject.Service;
import network.assay.contracts.service.network.DeploymentFile;
import network.assay.contracts.service.network.NetworkAddress;
import network.assay.contracts.support.EndpointList;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code assay network rpc}. */
@Command(name = "rpc", description = "Change the RPC endpoints of every role in the folder.")
final class RpcCommand implements Callable<Integer> {
  @Parameters(paramLabel = "URL[,URL]", description = "The new endpoints. Each one is checked.")
  private String endpoints = "";

  @Mixin private FolderOptions options = new FolderOptions();

  @Override
  public Integer call() throws IOException {
    TeamFolder folder = options.open();
    Deployment at = DeploymentFile.read(folder.book());
    List<URI> urls = EndpointList.parse(endpoints);
    // The roles would reject the same lists, such as one that is too long.
    RpcConfig _ = RpcConfig.of(urls, at.chainId());
    urls.forEach(url -> check(url, at));
    TeamServices services = new TeamServices(folder);
    FileEdits edits = new FileEdits().set(folder.networkFile(), "/rpc", urls);
    keepPublishedEndpoints(folder, edits);
    for (Service role : services.roles()) {
      edits.set(services.config(role), role.role().equals("agent") ? "/rpc" : "/rpcUrls", urls);
    }
    edits.save();
    services.refresh();
    services.report(
        options,
        "done",
        "Every role in this folder now has the new endpoints. The published endpoints and the network's id stay the same; docs/operate/network.md says how to change those.");
    return 0;
  }

  /**
   * Without "publicRpc", a later deploy would publish the new ones, and change the network's id.
   */
  private static void keepPublishedEndpoints(TeamFolder folder, FileEdits edits)
      throws IOException {
    Path file = folder.networkFile();
    if (!edits.json(file).has("publicRpc")) {
      List<URI> published = NetworkAddress.parse(folder.description().toString()).load().rpc();
      String line = Matcher.quoteReplacement("  \"publicRpc\": " + Json.write(published) + ",");
      edits.put(file, edits.text(file).replaceFirst("(?m)^ *\"rpc\":", line + "\n$0"));
    }
  }

  private static void check(URI url, Deployment at) {
    long chainId = RpcEndpoints.askChainId(url);
    if (chainId != at.chainId()) {
      throw new ConfigProblem(
          "%s is on chain %d, but the network is on chain %d."
              .formatted(EndpointList.name(url), chainId, at.chainId()));
    }
    try (RpcEndpoints rpc = RpcEndpoints.open(RpcConfig.of(List.of(url), chainId))) {
      for (CheckResult result : DeploymentCheck.identity(rpc, at)) {
        if (result.isBad()) {
          throw new ConfigProblem(
              "%s does not show this network's contracts: the check of %s failed."
                  .formatted(EndpointList.name(url), result.check()));
        }
      }
    }
  }
}
