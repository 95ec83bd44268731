package network.assay.coordinator.client.finetune.internal;

import static network.assay.coordinator.client.text.JsonLines.require;

import dev.hardwood.InputFile;
import dev.hardwood.metadata.RowGroup;
import dev.hardwood.reader.ParquetFileReader;
import dev.hardwood.reader.RowReader;
import dev.hardwood.row.PqList;
import dev.hardwood.row.PqMap;
import dev.hardwood.row.StructAccessor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import network.assay.coordinator.client.text.JsonLines;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Reads a Parquet file's rows as JSON objects. */
final class ParquetRows {
  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  /** A small file can unpack to any size, with compression or with a dictionary. */
  private static final long UNPACKED_BYTES_MAX = 2L * JsonLines.BYTES_MAX;

  private static final String TOO_LARGE =
      "It unpacks to more than " + UNPACKED_BYTES_MAX / 1_000_000 + " MB.";

  /** What a value counts besides its text, so that empty values are bounded too. */
  private static final int VALUE_BYTES = 8;

  private long unpackedBytes;

  private ParquetRows() {}

  /** Throws {@link IllegalArgumentException} with what is wrong. */
  static List<JsonNode> read(byte[] file) {
    ParquetRows converter = new ParquetRows();
    List<JsonNode> found = new ArrayList<>();
    try (ParquetFileReader parquet = ParquetFileReader.open(InputFile.of(ByteBuffer.wrap(file)))) {
      require(
          parquet.getFileMetaData().rowGroups().stream().mapToDouble(RowGroup::totalByteSize).sum()
              <= UNPACKED_BYTES_MAX,
          TOO_LARGE);
      try (RowReader rows = parquet.rowReader()) {
        while (rows.hasNext()) {
          rows.next();
          found.add(converter.json(rows));
        }
      }
      return found;
    } catch (IOException | RuntimeException e) {
      throw new IllegalArgumentException("It cannot be read as Parquet. " + e.getMessage(), e);
    }
  }

  private JsonNode json(@Nullable Object value) {
    unpackedBytes += VALUE_BYTES + (value instanceof String text ? text.length() : 0);
    require(unpackedBytes <= UNPACKED_BYTES_MAX, TOO_LARGE);
    return switch (value) {
      case null -> JSON.nullNode();
      case StructAccessor struct -> object(struct);
      case PqList list -> JSON.arrayNode().addAll(list.values().stream().map(this::json).toList());
      case PqMap map -> object(map);
      case Boolean flag -> JSON.booleanNode(flag);
      case Number number -> JsonMapper.shared().valueToTree(number);
      // Images and other binary columns are never text to learn.
      case byte[] _ -> JSON.binaryNode(new byte[0]);
      default -> JSON.stringNode(value.toString());
    };
  }

  /** A column's type has every field that any row has, so the null ones are left out. */
  private ObjectNode object(StructAccessor struct) {
    ObjectNode object = JSON.objectNode();
    for (int i = 0; i < struct.getFieldCount(); i++) {
      if (!struct.isNull(i)) {
        object.set(struct.getFieldName(i), json(struct.getValue(i)));
      }
    }
    return object;
  }

  private ObjectNode object(PqMap map) {
    ObjectNode object = JSON.objectNode();
    map.getEntries()
        .forEach(entry -> object.set(String.valueOf(entry.getKey()), json(entry.getValue())));
    return object;
  }
}
