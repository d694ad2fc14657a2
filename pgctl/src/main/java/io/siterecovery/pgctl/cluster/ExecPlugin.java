package io.siterecovery.pgctl.cluster;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.client.Config;
import io.siterecovery.model.ResourceJson;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;

/**
 * Runs a kubeconfig credential plugin ({@code user.exec}) as kubectl does: the plugin may prompt on
 * the terminal, and prints an ExecCredential. fabric8's implementation gives the plugin no
 * terminal, and parses its standard error as part of the credential.
 */
final class ExecPlugin {

  /** Sets the plugin's token or certificate in the configuration. */
  static void run(YamlMap exec, YamlMap cluster, Config config) {
    String program = exec.required("command", "exec");
    boolean interactive = !"Never".equals(exec.text("interactiveMode"));
    // A path is relative to the kubeconfig, a plain name is looked up on the PATH.
    ProcessBuilder builder =
        new ProcessBuilder(program.contains("/") ? exec.resolve(program).toString() : program)
            .redirectError(Redirect.INHERIT)
            .redirectInput(interactive ? Redirect.INHERIT : Redirect.from(new File("/dev/null")));
    builder.command().addAll(exec.texts("args"));
    builder.environment().put("KUBERNETES_EXEC_INFO", question(exec, cluster, interactive));
    for (YamlMap variable : exec.maps("env")) {
      builder
          .environment()
          .put(
              variable.required("name", "env"),
              Objects.requireNonNullElse(variable.verbatim("value"), ""));
    }
    JsonNode status = status(builder, program, exec);
    config.setOauthToken(status.path("token").textValue());
    config.setClientCertData(status.path("clientCertificateData").textValue());
    config.setClientKeyData(status.path("clientKeyData").textValue());
    if (config.getOauthToken() == null && config.getClientCertData() == null) {
      throw failed(program, "it returned neither a token nor a certificate");
    }
  }

  private static String question(YamlMap exec, YamlMap cluster, boolean interactive) {
    ObjectNode info = ResourceJson.mapper().createObjectNode();
    info.put("kind", "ExecCredential").put("apiVersion", exec.text("apiVersion"));
    ObjectNode spec = info.putObject("spec").put("interactive", interactive);
    if (exec.isTrue("provideClusterInfo")) {
      ObjectNode about = spec.putObject("cluster");
      about.put("insecure-skip-tls-verify", cluster.isTrue("insecure-skip-tls-verify"));
      List.of("server", "tls-server-name", "certificate-authority-data", "proxy-url").stream()
          .filter(cluster::has)
          .forEach(key -> about.put(key, cluster.text(key)));
    }
    return info.toString();
  }

  private static JsonNode status(ProcessBuilder builder, String program, YamlMap exec) {
    try {
      Process process = builder.start();
      String credential =
          new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      int code = process.waitFor();
      if (code != 0) {
        throw failed(program, "it exited with code " + code);
      }
      return ResourceJson.mapper().readTree(credential).path("status");
    } catch (JsonProcessingException e) {
      throw failed(program, "it did not print an ExecCredential");
    } catch (IOException e) {
      String hint = exec.text("installHint");
      throw failed(program, e.getMessage() + (hint == null ? "" : "\n" + hint));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw failed(program, "interrupted");
    }
  }

  private static Failure failed(String program, String why) {
    return new Failure(
        Failure.Kind.UNAUTHORIZED, "credential plugin " + program + " failed: " + why);
  }

  private ExecPlugin() {}
}
