package io.siterecovery.pgctl.cli;

import java.util.List;
import java.util.Locale;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** The resource type that precedes a name, as in kubectl. Only ProtectionGroup is accepted. */
public enum GroupKind {
  PG;

  private static final List<String> NAMES =
      List.of("protectiongroup", "protection-group", "protectiongroups", "pg");

  /** Accepts the singular, the plural and the short name. */
  public static final class Reader implements ITypeConverter<GroupKind> {

    @Override
    public GroupKind convert(String value) {
      if (!NAMES.contains(value.toLowerCase(Locale.ROOT))) {
        throw new TypeConversionException(
            "expected protectiongroup or pg, but got \"" + value + "\"");
      }
      return PG;
    }
  }
}
