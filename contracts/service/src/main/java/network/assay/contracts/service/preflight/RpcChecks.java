package network.assay.contracts.service.preflight;

import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import network.assay.contracts.client.chains.internal.RpcNeeds;
import network.assay.contracts.client.rpc.BlockHeader;
import network.assay.contracts.client.rpc.RpcConfig;
import network.assay.contracts.client.rpc.RpcEndpoints;
import network.assay.contracts.client.rpc.RpcException;
import network.assay.contracts.client.rpc.RpcNode;
import network.assay.contracts.support.EndpointList;

/** Checks each RPC endpoint, and then whether they agree. */
public final class RpcChecks {
  private static final String RPC = "endpoint ";
  private static final String AGREEMENT = "endpoints agree";

  /** Endpoints are compared this many blocks below the head, to ignore brief reorgs. */
  private static final long DEPTH = 3;

  private static final long LAG_MAX = 5;

  private static final Pattern REFUSAL = Pattern.compile("HTTP status \\d+|(?<=with )error -?\\d+");

  /** Detects two URLs joined by a comma, which the init command stored up to version 0.6.0. */
  private static final Pattern JOINED = Pattern.compile(",\\w+://");

  private final String setting;

  private record Endpoint(String name, RpcEndpoints rpc, long head) {}

  /** Creates the checks. {@code setting} is the setting that messages tell the user to edit. */
  public RpcChecks(String setting) {
    this.setting = setting;
  }

  public List<Finding> run(List<URI> urls, long chainId) {
    List<Finding> found = new ArrayList<>();
    List<Endpoint> open = new ArrayList<>();
    try {
      for (URI url : urls) {
        found.add(open(url, chainId, open));
        if (JOINED.matcher(url.toString()).find()) {
          found.add(
              Finding.look(
                  RPC + EndpointList.name(url),
                  "its URL contains another endpoint, which is not used",
                  "give each endpoint its own entry in " + setting + ", and replace that key"));
        }
      }
      if (open.isEmpty()) {
        found.add(
            Finding.stop(
                "chain",
                "no endpoint is usable",
                "fix an endpoint above, or name another in " + setting));
      } else if (urls.size() == 1) {
        found.add(
            Finding.look(
                AGREEMENT,
                "there is only one, so nothing is compared",
                "add two endpoints of other operators to " + setting));
      } else if (open.size() > 1) {
        found.add(agreement(open));
      }
      if (urls.size() == 2 && !urls.stream().allMatch(RpcConfig::isTrusted)) {
        found.add(
            Finding.look(
                "spare endpoint",
                "with two, work waits while one is down, unless the other is trusted",
                "add a third to "
                    + setting
                    + ", or append #trusted to each URL that may answer alone"));
      }
      return found;
    } finally {
      open.forEach(one -> one.rpc().close());
    }
  }

  private Finding open(URI url, long chainId, List<Endpoint> open) {
    String name = EndpointList.name(url);
    RpcConfig once =
        new RpcConfig(
            List.of(url),
            chainId,
            Duration.ofSeconds(2),
            Duration.ofSeconds(5),
            1,
            Duration.ofMillis(100),
            Duration.ofMillis(100),
            1 << 20);
    try {
      RpcEndpoints rpc = RpcEndpoints.open(once);
      long head = rpc.read("the head", RpcNode::headNumber);
      open.add(new Endpoint(name, rpc, head));
      return Finding.good(RPC + name, "chain " + chainId + " at block " + head);
    } catch (RpcException.WrongChain e) {
      return Finding.stop(
          RPC + name,
          "does not serve chain " + chainId,
          "remove it from " + setting + ", or use the address book of its chain");
    } catch (RpcException e) {
      return failure(RPC + name, String.valueOf(e.getMessage()));
    }
  }

  /**
   * Describes a failed request. If the endpoint returned an error, only its code is shown, because
   * its text may quote the API key.
   */
  private Finding failure(String check, String cause) {
    Matcher refusal = REFUSAL.matcher(cause);
    return refusal.find()
        ? Finding.look(
            check,
            "answers with " + refusal.group(),
            "check its URL and API key in " + setting + ", and your plan's limits")
        : Finding.look(
            check,
            "does not respond (" + cause.replace("no RPC endpoint answers: ", "") + ")",
            "fix it, or remove it from " + setting);
  }

  private Finding agreement(List<Endpoint> open) {
    long lowest = open.stream().mapToLong(Endpoint::head).min().orElse(0);
    long highest = open.stream().mapToLong(Endpoint::head).max().orElse(0);
    long height = Math.max(0, lowest - DEPTH);
    Map<String, List<String>> byHash = new TreeMap<>();
    for (Endpoint one : open) {
      Optional<BlockHeader> header = one.rpc().read("a block", node -> node.header(height));
      byHash
          .computeIfAbsent(
              header.map(BlockHeader::hash).orElse("no such block"), _ -> new ArrayList<>())
          .add(one.name());
    }
    if (byHash.size() > 1) {
      boolean majority = byHash.values().stream().anyMatch(same -> same.size() > 1);
      String found = "they disagree on block " + height + ": " + byHash;
      String todo = "check with a third endpoint, and remove the one on a fork from " + setting;
      return majority ? Finding.look(AGREEMENT, found, todo) : Finding.stop(AGREEMENT, found, todo);
    }
    return highest - lowest > LAG_MAX
        ? Finding.look(
            AGREEMENT,
            "one is " + (highest - lowest) + " blocks behind",
            "fix or replace the slow one: two endpoints are compared before funds move")
        : Finding.good(AGREEMENT, open.size() + " agree on block " + height);
  }

  /** Reports the call volume and log range that the role needs from its RPC provider. */
  public static List<Finding> plan(RpcEndpoints rpc, RpcNeeds.Role role) {
    RpcNeeds needs = RpcNeeds.measure(rpc);
    List<Finding> found = new ArrayList<>();
    found.add(Finding.good("RPC calls", needs.summary(role)));
    needs
        .rangeProblem()
        .ifPresent(problem -> found.add(Finding.look("log range", problem, RpcNeeds.RANGE_REMEDY)));
    return found;
  }
}
