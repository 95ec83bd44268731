package network.assay.oracle.node.preflight;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import network.assay.contracts.service.preflight.Finding;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PolicyPreflightTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "'tdx':{'accept':[{'mrtd':'11','rtmr1':'11','rtmr2':'11','rtmr3':'00'}]}",
        "'snp':{'accept':[{'measurement':'11','host-data':['11','00']}]}",
        "'tpm':{'accept':[{'pcr15':'00'}]}",
        "'tdx':{'accept':'not compared with anything'}"
      })
  void aValueThatIdentifiesNothingWarns(String family, @TempDir Path folder) throws IOException {
    String json = ("{'families':{" + family + "}}").replace('\'', '"');
    assertThat(Preflight.policy(Files.writeString(folder.resolve("policy.json"), json)))
        .singleElement()
        .matches(found -> found.text().contains("any application"));
  }

  @Test
  void aWeakPolicyWarnsAndAMissingOneStops(@TempDir Path folder) throws IOException {
    Path policy = folder.resolve("policy.json");
    assertThat(Preflight.policy(policy)).singleElement().matches(Finding::stops);

    Files.writeString(policy, "{\"families\":{\"tdx\":{\"accept\":[{\"mrtd\":\"11\"}]}}}");
    assertThat(Preflight.policy(policy))
        .singleElement()
        .matches(found -> !found.stops() && found.text().contains("any application"));
  }
}
