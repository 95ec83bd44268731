package network.assay.oracle.tools.attest;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import network.assay.contracts.protocol.Bytes;
import network.assay.contracts.protocol.Keccak;
import network.assay.oracle.verify.attest.AttestException;
import network.assay.oracle.verify.attest.Hashes;
import tools.jackson.databind.JsonNode;

/** An {@code app-compose.json} of dstack 0.5, and the measurement that a VM with it will have. */
final class DstackApplication {
  /** In the order of dstack's numbers for them. */
  private static final List<String> KEY_PROVIDERS = List.of("none", "local", "kms", "tpm");

  /** Compose's keys that read other files. */
  private static final List<String> UNMEASURED_SOURCES =
      List.of("build", "env_file", "extends", "include");

  private static final int APP_ID_BYTES = 20;
  private static final int REGISTER_BYTES = 48;

  private final byte[] hash;
  private final JsonNode json;

  /** The hash covers the exact bytes, so the file is not converted in any way. */
  DstackApplication(byte[] file) {
    hash = Hashes.sha256(file);
    String text = new String(file, StandardCharsets.UTF_8);
    json =
        Unwrap.json(file)
            .filter(tree -> tree.has("runner") && text.stripLeading().startsWith("{"))
            .orElseThrow(() ->
                malformed(
                    "another file",
                    "dstack's app-compose.json, in UTF-8 without a byte order mark"));
    if (!KEY_PROVIDERS.contains(keyProvider())
        || !keyProviderId().matches("(\\p{XDigit}{2}){0,256}")) {
      throw malformed(
          "another key provider", "one of " + KEY_PROVIDERS + ", with an id in hexadecimal");
    }
  }

  private static AttestException malformed(String got, String want) {
    return new AttestException("MALFORMED", got, want);
  }

  /** Version 1 is the file's hash. Version 2 adds the key provider, if the file names its id. */
  String mrConfigId() {
    Bytes value = Bytes.start();
    if (keyProviderId().isEmpty()) {
      value.u8(1).raw(hash);
    } else {
      byte[] kind = {(byte) KEY_PROVIDERS.indexOf(keyProvider())};
      value
          .u8(2)
          .raw(
              Keccak.hash(
                  hash,
                  Arrays.copyOf(hash, APP_ID_BYTES),
                  kind,
                  HexFormat.of().parseHex(keyProviderId())));
    }
    return Hashes.hex(Arrays.copyOf(value.toArray(), REGISTER_BYTES));
  }

  private String keyProvider() {
    String older = json.path("local_key_provider_enabled").asBoolean(false) ? "local" : "none";
    return json.path("key_provider")
        .stringValue(json.path("kms_enabled").asBoolean(false) ? "kms" : older);
  }

  private String keyProviderId() {
    return json.path("key_provider_id").stringValue("");
  }

  /** Ways in which the host can read or change what the measurement does not cover. */
  List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    if (json.path("public_logs").asBoolean(false)) {
      warnings.add("public_logs is on, so the host can read the containers' output.");
    }
    if (!json.path("allowed_envs").isEmpty()) {
      warnings.add("The values of allowed_envs are not measured.");
    }
    if (!keyProvider().equals("none") && keyProviderId().isEmpty()) {
      warnings.add("key_provider_id is empty, so the host can choose the disk's key.");
    }
    if (!json.path("storage_fs").stringValue("").equals("ext4")) {
      warnings.add(
          "storage_fs is not ext4, so the host may be able to mount a ZFS pool of its own in the VM.");
    }
    if (linesOf("image").anyMatch(line -> !line.contains("@sha256:"))) {
      warnings.add("An image has no digest, so the host can replace it.");
    }
    for (String key : UNMEASURED_SOURCES) {
      if (linesOf(key).findAny().isPresent()) {
        warnings.add("A service has " + key + ", whose files may not be measured.");
      }
    }
    return warnings;
  }

  private Stream<String> linesOf(String key) {
    return json.path("docker_compose_file")
        .stringValue("")
        .lines()
        .filter(line -> line.strip().startsWith(key + ":"));
  }
}
