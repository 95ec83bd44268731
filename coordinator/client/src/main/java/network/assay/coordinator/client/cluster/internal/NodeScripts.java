package network.assay.coordinator.client.cluster.internal;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import network.assay.contracts.protocol.cluster.internal.ClusterTerms;

/** What stock tools need in a node: their variables, Ray's start, and the checks of a start. */
@SuppressWarnings("InlineFormatString") // The scripts are longer than the methods that use them.
public final class NodeScripts {
  /** Ray's clients read the token from this variable too. */
  public static final String RAY_TOKEN = "RAY_AUTH_TOKEN";

  public static final int RAY_DASHBOARD_PORT = 8_265;

  /** The checks print this word and the address of each node that has joined. */
  static final String JOINED = "assay-joined";

  private static final int TORCHRUN_PORT = 29_500;

  /**
   * Without the file in its home folder, Ray asks the metadata addresses of three clouds. Every
   * container has the same address on its first interface, so Ray is told the node's. A worker
   * starts again if the head has given it up. It names the head by address, because Ray would also
   * ask DNS.
   */
  private static final String RAY =
      """
      command -v ray >/dev/null || { echo "The image has no ray. It needs: pip install 'ray[default]'"; exit 127; }
      [ -e ~/ray_bootstrap_config.yaml ] || echo '{}' >~/ray_bootstrap_config.yaml || exit
      set -- --node-ip-address "$ASSAY_NODE_ADDRESS" --disable-usage-stats
      if [ "$ASSAY_NODE" = 0 ]; then
        ray start "$@" --head --port 6379 --include-dashboard true || exit
        while :; do sleep 3600 & wait; done
      fi
      while :; do ray start "$@" --address %s:6379 --block & wait; sleep 2; done
      """;

  /** It asks the dashboard, because jobs are submitted there. */
  private static final String RAY_CHECK =
      """
      "$(command -v python3 || command -v python)" - %s <<'END'
      import json, os, sys, time, urllib.request as web
      waiting, end = set(sys.argv[1:]), time.time() + 20
      headers = {"Authorization": "Bearer " + os.environ["RAY_AUTH_TOKEN"]}
      request = web.Request("http://127.0.0.1:8265/api/v0/nodes?limit=1000", headers=headers)
      while waiting and time.time() < end:
          time.sleep(1)
          try:
              answer = json.load(web.build_opener(web.ProxyHandler({})).open(request, timeout=10))
              alive = {node["node_ip"] for node in answer["data"]["result"]["result"] if node["state"] == "ALIVE"}
          except (OSError, KeyError, ValueError):
              continue
          for address in waiting & alive:
              print("assay-joined", address, flush=True)
          waiting -= alive
      END
      """;

  private static final String SSH_CHECK =
      """
      for address in %s; do
        for _ in 1 2 3 4 5 6; do
          ssh -n -oBatchMode=yes -oConnectTimeout=3 $address true && echo assay-joined $address && break
          sleep 1
        done &
      done
      wait
      """;

  private NodeScripts() {}

  public static List<String> rayCommand() {
    return List.of("/bin/sh", "-c", RAY.formatted(ClusterTerms.address(0)));
  }

  /** The script with which the first node looks for these, for about 20 s. */
  static String check(ClusterPlan.Program program, List<Member> waiting) {
    String addresses =
        waiting.stream()
            .map(each -> ClusterTerms.address(each.rank()))
            .collect(Collectors.joining(" "));
    return program == ClusterPlan.Program.RAY
        ? RAY_CHECK.formatted(addresses)
        : SSH_CHECK.formatted(addresses);
  }

  /** The defaults of torchrun, NCCL, Gloo and Ray. The consumer's own variables go first. */
  static Map<String, String> variables(ClusterTerms terms, ClusterPlan.Program program, int gpus) {
    Map<String, String> env = new HashMap<>();
    env.put("ASSAY_NODE_ADDRESS", ClusterTerms.address(terms.rank()));
    env.put("PET_NNODES", Integer.toString(terms.nodes()));
    env.put("PET_NODE_RANK", Integer.toString(terms.rank()));
    env.put("PET_MASTER_ADDR", ClusterTerms.name(0));
    env.put("PET_MASTER_PORT", Integer.toString(TORCHRUN_PORT));
    env.put("PET_NPROC_PER_NODE", Integer.toString(Math.max(1, gpus)));
    env.put("NCCL_SOCKET_IFNAME", ClusterTerms.INTERFACE);
    env.put("GLOO_SOCKET_IFNAME", ClusterTerms.INTERFACE);
    if (program == ClusterPlan.Program.RAY) {
      env.put("RAY_AUTH_MODE", "token");
      // Ray repeats a silent node's tasks only once their connections time out. Its defaults take
      // seven minutes, for which the other nodes are billed.
      env.put("RAY_grpc_client_keepalive_time_ms", "30000");
      env.put("RAY_grpc_client_keepalive_timeout_ms", "60000");
    }
    return env;
  }
}
