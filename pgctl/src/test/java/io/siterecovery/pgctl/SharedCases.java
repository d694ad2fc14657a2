package io.siterecovery.pgctl;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.ResourceJson;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;

/** The cases of rules that the console implements too. Its tests read the same files. */
public final class SharedCases {

  public static JsonNode read(String file) {
    try {
      return ResourceJson.mapper()
          .readTree(Path.of("../site-manager/src/main/web/cases", file).toFile());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The elements of the list at a JSON pointer, for a parameterized test. */
  public static Stream<Named<JsonNode>> of(String file, String pointer) {
    return read(file)
        .at(pointer)
        .valueStream()
        .map(one -> Named.of(one.path("name").asText(one.toString()), one));
  }

  private SharedCases() {}
}
