package io.siterecovery.pgctl.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TlsSocketsTest {

    @ParameterizedTest
    @CsvSource({
        "7, 10.0.0.1,        10.0.0.1,       true",
        "7, 10.0.0.1,        10.0.0.2,       false",
        "7, fd00:0:0:0:0:0:0:1, fd00::1,     true",
        "7, fd00:0:0:0:0:0:0:1, [fd00::1],   true",
        "2, 10.0.0.1,        10.0.0.1,       false",
        "2, *.0.0.1,         10.0.0.1,       false",
        "2, api.example,     API.example.,   true",
        "2, *.example,       api.example,    true",
        "2, *.example,       a.api.example,  false",
        "6, api.example,     api.example,    false"
    })
    void tls_server_name_matches_as_in_kubectl(
            int type, String certified, String name, boolean matches) {
        assertThat(TlsSockets.matches(List.of(type, certified), name)).isEqualTo(matches);
    }
}
