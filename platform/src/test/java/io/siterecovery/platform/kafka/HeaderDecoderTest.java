package io.siterecovery.platform.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.junit.jupiter.api.Test;

class HeaderDecoderTest {

    private final HeaderDecoder decoder = new HeaderDecoder();

    @Test
    void a_record_shares_only_the_equal_headers_of_the_one_before() {
        var first = decode(header("ce_type", "vm"), header("ce_id", "1"), header("a", "größe"));
        var second = decode(header("ce_type", "vm"), header("ce_id", "2"), header("b", "größe"));
        assertThat(second).isEqualTo(Map.of("ce_type", "vm", "ce_id", "2", "b", "größe"));
        assertThat(second.get("ce_type")).isSameAs(first.get("ce_type"));
        assertThat(decode(header("ce_type", "vm"))).isEqualTo(Map.of("ce_type", "vm"));
    }

    @Test
    void the_last_header_of_a_name_counts_unless_it_has_no_value() {
        assertThat(decode(header("a", "1"), header("a", "2"), new RecordHeader("a", (byte[]) null)))
                .isEqualTo(Map.of("a", "2"));
    }

    @Test
    void a_record_may_have_many_headers() {
        List<Header> many = IntStream.range(0, 40).mapToObj(n -> header("h" + n, "v" + n)).toList();
        assertThat(decoder.decode(many)).hasSize(40).containsEntry("h39", "v39");
    }

    private Map<String, String> decode(Header... headers) {
        return decoder.decode(List.of(headers));
    }

    private static Header header(String name, String value) {
        return new RecordHeader(name, value.getBytes(UTF_8));
    }
}
