package network.assay.agent.runtime.container.volume;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import network.assay.agent.execute.container.SandboxException;
import network.assay.agent.runtime.container.host.Commands;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Restores a snapshot with restic 0.14, which writes a file's holes as zeros. If the large files
 * would then take more than half of the disk, the largest go through dd instead, which skips zeros.
 */
record SparseRestore(Restic restic, String snapshot, long diskBytes) {
  private static final int FILES_MAX = 64;
  private static final int PERMISSION_BITS = 0b111_111_111;

  /** Files from 10 MB. A listing that fails here fails the restore too. */
  private static final String LIST =
      "restic ls --json --no-lock \"$1\" | tool grep -m 4096 -E '\"size\":[0-9]{8}'; true";

  /** The shell has no pipefail, so a failed dump leaves a file. */
  private static final String COPY =
      """
      { restic dump --no-lock "$1" "$2" || : >/tmp/failed; } |
        tool dd "of=.$2" conv=sparse iflag=fullblock bs=64K status=none &&
        [ ! -e /tmp/failed ] && tool chown "$3" ".$2" && tool chmod "$4" ".$2" && tool touch -d "$5" ".$2"
      """;

  Commands.Answer run() throws SandboxException, IOException, InterruptedException {
    List<JsonNode> files = largest();
    List<String> words =
        new ArrayList<>(List.of("restore", snapshot, "--target=" + Restic.TARGET, "--no-lock"));
    files.forEach(
        file -> words.add("--exclude=" + pathOf(file).replaceAll("[\\\\*?\\[]", "\\\\$0")));
    Commands.Answer answer = restic.run(words.toArray(String[]::new));
    for (int i = 0; i < files.size() && answer.ok(); i++) {
      answer = copy(files.get(i));
    }
    return answer;
  }

  private List<JsonNode> largest() throws SandboxException, IOException, InterruptedException {
    List<JsonNode> large =
        restic
            .script(LIST, List.of(snapshot))
            .out()
            .lines()
            .map(line -> JsonMapper.shared().readTree(line))
            .sorted(Comparator.comparingLong(SparseRestore::bytesOf).reversed())
            .toList();
    double restBytes = large.stream().mapToDouble(SparseRestore::bytesOf).sum();
    int count = 0;
    while (count < Math.min(FILES_MAX, large.size()) && restBytes > diskBytes / 2.0) {
      restBytes -= bytesOf(large.get(count++));
    }
    return large.subList(0, count);
  }

  private Commands.Answer copy(JsonNode file)
      throws SandboxException, IOException, InterruptedException {
    return restic.script(
        COPY,
        List.of(
            snapshot,
            pathOf(file),
            "+%d:+%d".formatted(file.path("uid").asLong(0), file.path("gid").asLong(0)),
            Long.toOctalString(file.path("mode").asLong(0) & PERMISSION_BITS),
            file.path("mtime").asString("")));
  }

  private static String pathOf(JsonNode file) {
    return file.path("path").asString("");
  }

  private static long bytesOf(JsonNode file) {
    return file.path("size").asLong(0);
  }
}
