package network.assay.testchain.acceptance.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.StreamSupport;
import network.assay.testchain.devnet.AssayHome;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Renders the chart with its example values. KubernetesTest runs it. */
@Tag("integration")
class HelmChartTest {
  static final Path CHART = AssayHome.find().resolve("docs/helm/assay");
  static final Path EXAMPLE = CHART.resolveSibling("example-values.yaml");

  private static final String SERVICES = "coordinator.services.domain=apps.example";
  private static final String FIND_HELM =
      "command -v helm || ls \"${XDG_CACHE_HOME:-$HOME/.cache}\"/assay/kubernetes-*/bin/helm";

  private static Shell shell;
  private static String helm;

  @BeforeAll
  static void findHelm(@TempDir Path folder) throws Exception {
    shell = new Shell(folder);
    helm = shell.attempt("sh", "-c", FIND_HELM).out().lines().findFirst().orElse("");
    assumeTrue(!helm.isEmpty(), "Helm is missing. Run test-chain/kubernetes/install-tools.sh.");
  }

  @Test
  void lintFindsNothing() throws Exception {
    assertThat(shell.run(helm, "lint", "--strict", CHART, "--values", EXAMPLE))
        .contains("0 chart(s) failed");
  }

  @Test
  void everyPodIsUnprivilegedAndProbed() throws Exception {
    assertThat(render())
        .map(object -> object.at("/spec/template/spec"))
        .filteredOn(JsonNode::isObject)
        .hasSize(6)
        .allSatisfy(pod -> {
          JsonNode container = pod.at("/containers/0");
          assertThat(pod.at("/securityContext/runAsNonRoot").asBoolean()).isTrue();
          assertThat(container.at("/securityContext/readOnlyRootFilesystem").asBoolean()).isTrue();
          assertThat(container.at("/resources/requests").propertyNames()).contains("cpu", "memory");
          assertThat(container.at("/livenessProbe/httpGet/path").asString()).endsWith("/liveness");
          assertThat(container.at("/readinessProbe/httpGet/path").asString()).endsWith("readiness");
        });
  }

  @Test
  void eachKeyHasOnePodAndOneVolume() throws Exception {
    assertThat(ofKind("StatefulSet", render()))
        .hasSize(5)
        .allSatisfy(set -> {
          assertThat(set.at("/spec/replicas").asInt()).isOne();
          assertThat(set.at("/spec/volumeClaimTemplates")).hasSize(1);
        });
  }

  @ParameterizedTest
  @CsvSource({
    "oracle.persistence.requestsPerS=500, 67Gi, 20Gi",
    "oracle.persistence.requestsPerS=0, 20Gi, 20Gi",
    "'agents.one.persistence.requestsPerS=2,agents.one.persistence.promptKb=400', 67Gi, 30Gi"
  })
  void disksFollowTheTraffic(String values, String oracle, String agent) throws Exception {
    assertThat(ofKind("StatefulSet", render("--set", values)))
        .map(set ->
            set.at("/spec/volumeClaimTemplates/0/spec/resources/requests/storage").asString())
        .containsExactlyInAnyOrder(oracle, oracle, oracle, oracle, agent);
  }

  @Test
  void oneOracleCanBeUpgradedAlone() throws Exception {
    assertThat(ofKind("StatefulSet", render("--set", "oracles.two.image.tag=next")))
        .filteredOn(
            set -> set.at("/spec/template/spec/containers/0/image").asString().endsWith(":next"))
        .map(set -> set.at("/metadata/name").asString())
        .containsExactly("assay-oracle-two");
  }

  @Test
  void aBucketReplacesTheSharedVolume() throws Exception {
    String s3 =
        "{\"endpoint\": \"https://s3.example\", \"bucket\": \"b\", \"keyId\": \"k\","
            + " \"keySecret\": {\"name\": \"bucket-key\"}}";
    List<JsonNode> objects = render("--set-json", "coordinator.objects.s3=" + s3);

    assertThat(ofKind("PersistentVolumeClaim", render())).hasSize(1);
    assertThat(ofKind("PersistentVolumeClaim", objects)).isEmpty();
    assertThat(ofKind("Deployment", objects).toString())
        .contains("ASSAY_COORDINATOR_OBJECTS__S3_SECRET_FILE", "bucket-key")
        .doesNotContain("OBJECTS__FOLDER");
  }

  @Test
  void servicesAreOffUntilTheyHaveADomain() throws Exception {
    List<JsonNode> objects =
        render(
            "--set",
            "coordinator.replicas=1,coordinator.services.domain=apps.example,coordinator.services.blocked={a.example,b.example}");

    assertThat(render().toString()).doesNotContain("caddy", "SERVICES__");
    JsonNode coordinator = ofKind("Deployment", objects).getFirst();
    assertThat(coordinator.toString())
        .contains("SERVICES__DOMAIN", "/usr/bin/caddy", "assay-services");
    assertThat(ofKind("Service", objects))
        .flatMap(service -> service.at("/spec/ports").findValuesAsString("port"))
        .contains("443", "80", "8482");
    assertThat(ofKind("ConfigMap", objects).getFirst().at("/data/blocked.txt").asString())
        .isEqualTo("a.example\nb.example");
  }

  @Test
  void anUpdateLeavesTimeForMigrationsAndAnswers() throws Exception {
    List<JsonNode> objects = render();
    JsonNode spec = ofKind("Deployment", objects).getFirst().path("spec");
    JsonNode probe = spec.at("/template/spec/containers/0/startupProbe");

    assertThat(spec.at("/strategy/rollingUpdate/maxUnavailable").asInt()).isZero();
    assertThat(probe.path("periodSeconds").asInt() * probe.path("failureThreshold").asInt())
        .isEqualTo(6 * 3_600)
        .isLessThan(spec.path("progressDeadlineSeconds").asInt());
    assertThat(objects)
        .flatMap(object -> object.findValuesAsString("terminationGracePeriodSeconds"))
        .containsExactlyInAnyOrder("60", "60", "60", "60", "960", "960");
  }

  @Test
  void replicasShareOnlyTheirCertificatesAndKnowTheirAddress() throws Exception {
    List<JsonNode> objects =
        render("--set", SERVICES, "--set", "coordinator.services.existingClaim=mine");
    JsonNode pod = ofKind("Deployment", objects).getFirst().at("/spec/template/spec");
    JsonNode env = pod.at("/containers/0/env");

    assertThat(named("data", pod.path("volumes")).has("emptyDir")).isTrue();
    assertThat(named("certificates", pod.path("volumes")).findValuesAsString("claimName"))
        .containsExactly("mine");
    assertThat(ofKind("PersistentVolumeClaim", objects)).hasSize(1);
    assertThat(named("ASSAY_COORDINATOR_REPLICA_HOST", env).findValuesAsString("fieldPath"))
        .containsExactly("status.podIP");
    // Earlier charts wrote to this path within the claim.
    assertThat(named("ASSAY_COORDINATOR_SERVICES__STORAGE_FOLDER", env).path("value").asString())
        .isEqualTo(
            named("certificates", pod.at("/containers/0/volumeMounts")).path("mountPath").asString()
                + "/data/services/caddy");
  }

  @ParameterizedTest
  @CsvSource({
    "services.persistence.accessMode=ReadWriteMany, 3, RollingUpdate, false",
    "services.persistence.size=1Gi, 1, RollingUpdate, true",
    "services.persistence.accessMode=ReadWriteOncePod, 1, Recreate, false",
    "hostNetwork=true, 1, Recreate, true",
    "strategy.type=Recreate, 1, Recreate, true"
  })
  void aNewPodCanAlwaysMountTheClaim(String value, int replicas, String strategy, boolean oneNode)
      throws Exception {
    String values =
        "%s,coordinator.%s,coordinator.replicas=%d".formatted(SERVICES, value, replicas);
    JsonNode spec = ofKind("Deployment", render("--set", values)).getFirst().path("spec");

    assertThat(spec.at("/strategy/type").asString()).isEqualTo(strategy);
    assertThat(spec.path("strategy").has("rollingUpdate")).isEqualTo(!strategy.equals("Recreate"));
    assertThat(spec.at("/template/spec/affinity/podAffinity").findValues("labelSelector"))
        .isEqualTo(oneNode ? List.of(spec.path("selector")) : List.of());
  }

  @ParameterizedTest
  @CsvSource({
    "oracles.two.secret=oracle-one, both use the Secret oracle-one",
    "oracles.two.replicas=2, replicas",
    "agents.two.hostNetwork=true, secret",
    "coordinator.database.url=, coordinator.database.url",
    "coordinator.database.url=postgres://host/name, jdbc:postgresql",
    "coordinator.services.domain=apps.example, accessMode to ReadWriteMany",
    "coordinators.replicas=2, coordinators"
  })
  void refusesWrongValues(String value, String message) throws Exception {
    Shell.Result result = shell.attempt(template(), "--set", value);

    assertThat(result.exitCode()).isNotZero();
    assertThat(result.err()).contains(message);
  }

  private static List<Object> template() {
    return List.of(helm, "template", "assay", CHART, "--values", EXAMPLE);
  }

  private static List<JsonNode> render(String... options) throws Exception {
    Iterable<Object> documents = new Yaml().loadAll(shell.run(template(), List.of(options)));
    return StreamSupport.stream(documents.spliterator(), false)
        .<JsonNode>map(JsonMapper.shared()::valueToTree)
        .toList();
  }

  private static JsonNode named(String name, JsonNode list) {
    return list.valueStream()
        .filter(each -> each.path("name").asString().equals(name))
        .findFirst()
        .orElseThrow();
  }

  private static List<JsonNode> ofKind(String kind, List<JsonNode> objects) {
    return objects.stream().filter(object -> object.path("kind").asString().equals(kind)).toList();
  }
}
