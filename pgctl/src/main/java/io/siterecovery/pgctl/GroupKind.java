package io.siterecovery.pgctl;

import java.util.List;
import java.util.Locale;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** The resource type that precedes a name, as in kubectl. Only ProtectionGroup is accepted. */
enum GroupKind {
    PG;

    private static final List<String> WORDS =
            List.of("protectiongroup", "protection-group", "protectiongroups", "pg");

    /** Accepts the singular, the plural and the short name. */
    static final class Reader implements ITypeConverter<GroupKind> {

        @Override
        public GroupKind convert(String value) {
            if (!WORDS.contains(value.toLowerCase(Locale.ROOT))) {
                throw new TypeConversionException(
                        "expected protectiongroup or pg, but got \"" + value + "\"");
            }
            return PG;
        }
    }
}
