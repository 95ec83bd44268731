package network.assay.testchain.acceptance.rentals;

import static network.assay.testchain.acceptance.rentals.ServiceNetwork.curl;
import static network.assay.testchain.acceptance.rentals.ServiceNetwork.folder;
import static network.assay.testchain.acceptance.rentals.ServiceNetwork.image;
import static network.assay.testchain.acceptance.rentals.ServiceNetwork.keep;
import static network.assay.testchain.acceptance.rentals.ServiceNetwork.market;
import static network.assay.testchain.acceptance.rentals.ServiceNetwork.pythonLibrary;
import static network.assay.testchain.acceptance.rentals.ServiceNetwork.serve;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import network.assay.testchain.devnet.AssayHome;
import network.assay.testchain.fixtures.TestInputs;
import tools.jackson.databind.JsonNode;

/** Stock web apps, opened in Chromium. */
final class WebAppStories {
  private static final String CHROMIUM = "/usr/bin/chromium";
  private static final String NGINX =
      "mkdir -p /var/lib/nginx /var/log/nginx /run; echo root:x:0: >/etc/group; exec /usr/sbin/nginx -c /assay/in/nginx.conf";

  private WebAppStories() {}

  static void ofNginx() throws IOException {
    assumeTrue(Files.exists(Path.of("/usr/sbin/nginx")), "Install the package nginx.");
    Path config = Files.copy(TestInputs.path("machines/nginx.conf"), folder.resolve("nginx.conf"));
    JsonNode service =
        serve(
            "site",
            "--image=" + image("nginx", "/bin/sh", "/usr/sbin/nginx"),
            "--port=8080",
            "--volume=site",
            "--disk=100Mi",
            "--input=" + config,
            "--input=" + TestInputs.path("machines/users"),
            "--",
            "sh",
            "-c",
            NGINX);
    String file = service.path("address").asString() + "/files/d/f";
    String token = "Assay-Token: " + service.path("token").asString();
    keep("site");
    assertThat(curl("--fail", "-H", token, "-XPUT", "-dkept", file).exitCode()).isZero();
    visit("nginx", service);

    ContainerMarket.Ran mistyped = market.assay("serve update site --health=/basic");
    assertThat(mistyped.exitCode()).isEqualTo(3);
    assertThat(mistyped.notes()).contains("GET /basic answered 401.", "Nothing was changed.");
    assertThat(curl("-H", token, file).output()).isEqualTo("kept");

    // A new token needs none of the owner's files.
    Files.delete(config);
    JsonNode renewed = market.assay("serve update site --json --new-token").succeeded().json();
    assertThat(curl("-H", token, file).output()).contains("This service is private");
    assertThat(curl("-H", "Assay-Token: " + renewed.path("token").asString(), file).output())
        .isEqualTo("kept");
    market.assay("serve stop site").succeeded();
  }

  static void ofGradio() throws IOException {
    Path cache = Path.of(System.getProperty("user.home"), ".cache/assay/gradio-6.31.0");
    Shell.run("sh", "-c", Shell.resource("gradio-libraries.sh"), "sh", cache.toString());
    String libraries = cache.resolve("libraries").toString();
    Path app = Files.writeString(folder.resolve("greeter.py"), Shell.resource("greeter.py"));
    String image = image("gradio", "/bin/sh", "/usr/bin/python3", pythonLibrary(), libraries);

    JsonNode service =
        serve(
            "greeter",
            "--image=" + image,
            "--port=7860",
            "--replicas=2",
            "--disk=200Mi",
            "--start-timeout=8m",
            "--env=PYTHONPATH=" + libraries,
            "--env=GRADIO_ANALYTICS_ENABLED=False",
            "--input=" + app,
            "--",
            "/usr/bin/python3",
            "/assay/in/greeter.py");

    assertThat(service.findValuesAsString("healthy")).containsExactly("true", "true");
    visit("gradio", service);
    market.assay("serve stop greeter").succeeded();
  }

  private static void visit(String app, JsonNode service) {
    assumeTrue(Files.exists(Path.of(CHROMIUM)), "Install the package chromium.");
    Shell.run(
        "node",
        AssayHome.find().resolve("coordinator/app/web/story/service.mjs").toString(),
        app,
        CHROMIUM,
        service.path("address").asString(),
        service.path("token").asString());
  }
}
