package network.assay.contracts.protocol.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SavedTextTest {
  private static final String TEXT = "Café opens at seven.\n\n„Gruß“ costs 3 €.\n";

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
  void markedEncodingsAndAllLineEndingsGiveTheSameText(String encoding) {
    for (String ending : List.of("\n", "\r\n", "\r")) {
      byte[] bytes = ("\uFEFF" + TEXT.replace("\n", ending)).getBytes(Charset.forName(encoding));
      assertThat(SavedText.decode(bytes, "a.txt"))
          .isEqualTo(new SavedText(TEXT, Charset.forName(encoding), false));
    }
  }

  @ParameterizedTest
  @CsvSource({"UTF-8,false", "windows-1252,true", "UTF-16LE,true", "UTF-16BE,true"})
  void unmarkedEncodingsAreDetected(String encoding, boolean guessed) {
    assertThat(SavedText.decode(TEXT.getBytes(Charset.forName(encoding)), "a.txt"))
        .isEqualTo(new SavedText(TEXT, Charset.forName(encoding), guessed));
  }

  @Test
  void marksOfConcatenatedFilesAndEndOfFilePaddingAreDropped() {
    assertThat(SavedText.decode("\uFEFFa\n\uFEFFb\n\32\0".getBytes(UTF_8), "a.txt").text())
        .isEqualTo("a\nb\n");
    assertThat(SavedText.decode(new byte[0], "a.txt").text()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"windows-1251,Паром уходит в восемь", "Shift_JIS,フェリーは八時に出ます", "GBK,渡轮八点出发"})
  void otherScriptsAreRefusedUnlessTheEncodingIsNamed(String encoding, String text) {
    byte[] bytes = ("title\n" + text).getBytes(Charset.forName(encoding));
    refused(bytes, "a.txt is neither UTF-8 (see line 2) nor Windows-1252");
    assertThat(SavedText.decode(bytes, Charset.forName(encoding), "a.txt").text()).endsWith(text);
  }

  @Test
  void damagedAndBinaryFilesAreRefusedWithTheCause() {
    byte[] utf8 = "Café\nfor 3 €".getBytes(UTF_8);
    refused(Arrays.copyOf(utf8, utf8.length - 1), "neither UTF-8 (see line 2)");
    byte[] utf16 = "\uFEFFa\nbc".getBytes(UTF_16LE);
    refused(Arrays.copyOf(utf16, utf16.length - 1), "not valid UTF-16LE in line 2");
    refused("first line\nb\0c".getBytes(UTF_8), "NUL bytes in line 2");
    refused(new byte[100], "NUL bytes in line 1");
    refused("PK\3\4rest".getBytes(ISO_8859_1), "Office document");
    refused("%PDF-1.7".getBytes(ISO_8859_1), "PDF");
    refused(new byte[] {0x1f, (byte) 0x8b, 8, 0}, "gzip");
  }

  private static void refused(byte[] bytes, String cause) {
    assertThatThrownBy(() -> SavedText.decode(bytes, "a.txt"))
        .isInstanceOf(SavedText.NotTextException.class)
        .hasMessageContaining(cause);
  }
}
