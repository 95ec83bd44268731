package network.assay.oracle.models.gguf;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/** Builds GGUF's little-endian numbers and length-prefixed strings. */
final class GgufEncoder {
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  GgufEncoder int32(int value) {
    return raw(ByteBuffer.allocate(4).order(ByteOrder.LITTLE_ENDIAN).putInt(value).array());
  }

  GgufEncoder int64(long value) {
    return int32((int) value).int32((int) (value >>> 32));
  }

  GgufEncoder string(String value) {
    byte[] text = value.getBytes(StandardCharsets.UTF_8);
    return int64(text.length).raw(text);
  }

  GgufEncoder raw(byte[] bytes) {
    out.writeBytes(bytes);
    return this;
  }

  byte[] toArray() {
    return out.toByteArray();
  }
}
