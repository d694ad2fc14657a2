package io.siterecovery.tests.failover;

import static io.siterecovery.tests.failover.FailoverWorld.phase;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Types every command of the product's pages, and compares the output with the pages and with the
 * clusters.
 */
@ExtendWith(FailoverWorld.Shared.class)
class PgctlE2E {

    private static final String NAMESPACE = "dr-system";

    private final FailoverWorld in;
    private final PgctlPrompt pgctl;

    PgctlE2E(FailoverWorld in) {
        this.in = in;
        this.pgctl = new PgctlPrompt(in.world);
    }

    @Test
    void prints_what_the_products_pages_show() throws IOException {
        List<String> expected = new ArrayList<>();
        String command = "";
        for (String line : Files.readAllLines(Path.of("src/test/resources/pgctl/pages.txt"))) {
            if (line.startsWith("$ ")) {
                check(command, expected);
                command = line.substring(2);
                expected.clear();
            } else if (!line.startsWith("#")) {
                expected.add(line);
            }
        }
        check(command, expected);
        assertThat(phase(in.primary, NAMESPACE, "prod-vm-1")).isEqualTo("Running");
        assertThat(phase(in.dr, NAMESPACE, "prod-vm-1")).isEmpty();
        isRefusedInASentence();
        in.primary.ok("delete", "pg", "production-pg", "-n", NAMESPACE);
    }

    @Test
    void reads_a_kubeconfig_from_powershell_with_an_address_as_server_name(@TempDir Path folder)
            throws IOException {
        String kubeconfig = Files.readString(in.world.kubeconfig("cluster1"));
        Path file = folder.resolve("config");
        for (String name : List.of("127.0.0.1", "127.0.0.2")) {
            String named =
                    kubeconfig.replaceFirst(
                            "(?m)^( +)server:", "$1tls-server-name: " + name + "\n$0");
            Files.writeString(
                    file, "\uFEFF" + named.replace("\n", "\r\n"), StandardCharsets.UTF_16LE);

            assertThat(pgctl.type("config test --kubeconfig " + file).text())
                    .contains(
                            name.endsWith("1")
                                    ? "All clusters are accessible"
                                    : "certificate is not for " + name);
        }
    }

    private void check(String command, List<String> expected) {
        if (command.isEmpty()) {
            return;
        }
        Kubectl.Answer answer = pgctl.type(command);
        assertThat(answer.code()).as("%s: %s", command, answer.text()).isZero();
        List<String> lines = answer.text().lines().toList();
        int at = 0;
        for (String line : expected) {
            Pattern beginning = beginning(line);
            while (at < lines.size() && !beginning.matcher(lines.get(at)).lookingAt()) {
                at++;
            }
            assertThat(at)
                    .as("pgctl %s does not print: %s%n%s", command, line, answer.text())
                    .isLessThan(lines.size());
            at++;
        }
        if (command.startsWith("failover")) {
            assertThat(lines).contains("Deployment: prod");
        }
        if (command.startsWith("create")) {
            // The next commands read the status of each site once.
            String ready = "{.status.conditions[?(@.type==\"ReadyForFailover\")].status}";
            String synced = "{.status.conditions[?(@.type==\"Synced\")].status}";
            FailoverWorld.healthy(in.primary, NAMESPACE, "production-pg");
            for (Kubectl site : List.of(in.primary, in.dr)) {
                await().atMost(FailoverWorld.TIMEOUT)
                        .until(
                                () -> site.field("pg", "production-pg", NAMESPACE, ready + synced),
                                "TrueTrue"::equals);
            }
        }
        if (command.startsWith("failover") && !command.contains("--dry-run")) {
            assertThat(phase(in.dr, NAMESPACE, "prod-vm-1")).isEqualTo("Running");
            assertThat(phase(in.primary, NAMESPACE, "prod-vm-1")).isEmpty();
        }
    }

    private static Pattern beginning(String line) {
        StringBuilder pattern = new StringBuilder();
        for (String part : line.split("(?<=[ *])|(?=[ *])", -1)) {
            pattern.append(
                    switch (part) {
                        case " " -> "\\s+";
                        case "*" -> ".*";
                        default -> Pattern.quote(part);
                    });
        }
        return Pattern.compile(pattern.toString());
    }

    private void isRefusedInASentence() {
        assertThat(pgctl.type("failover production-pg --yes"))
                .isEqualTo(
                        new Kubectl.Answer(
                                1,
                                "pgctl: there is no ProtectionGroup production-pg in namespace"
                                        + " default. There is one in dr-system: add -n dr-system\n"));
        assertThat(pgctl.type("protect prod-vm-1 -n " + NAMESPACE).text())
                .contains("LINSTOR volumes, which are replicated already");
        Kubectl.Answer back = pgctl.type("failback dr-system/production-pg --yes");
        assertThat(back.code()).isEqualTo(1);
        assertThat(back.text())
                .contains("pgctl explain AlreadyThere")
                .endsWith("ERROR: Failover aborted; nothing was changed\n")
                .doesNotContain("FAILOVER OPERATION");
    }
}
