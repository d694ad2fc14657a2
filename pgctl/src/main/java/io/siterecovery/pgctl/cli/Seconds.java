package io.siterecovery.pgctl.cli;

import java.time.Duration;
import java.time.format.DateTimeParseException;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads a number of seconds, or a duration as kubectl takes it, such as {@code 1m30s}. */
public final class Seconds implements ITypeConverter<Integer> {

  @Override
  public Integer convert(String text) {
    try {
      return Math.toIntExact(
          Duration.parse("PT" + text + (text.matches("[-+]?\\d+") ? "S" : "")).toSeconds());
    } catch (DateTimeParseException | ArithmeticException _) {
      throw new TypeConversionException(
          "'%s' is not a number of seconds, or a duration such as 90s or 5m".formatted(text));
    }
  }
}
