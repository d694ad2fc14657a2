package io.siterecovery.tenants.api;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.model.MalformedResource;
import io.siterecovery.model.ResourceJson;
import io.siterecovery.model.SecretText;
import io.siterecovery.platform.Kubeconfig;
import io.siterecovery.platform.kubernetes.kubeconfig.KubeconfigReader;
import io.siterecovery.platform.kubernetes.kubeconfig.KubeconfigWriter;
import io.siterecovery.tenants.api.Problem.Kind;
import java.util.List;

/** Parses and validates parts of a request body. Each problem names the invalid field. */
final class RequestBody {

  static <T extends Record> T read(JsonNode body, Class<T> type) {
    try {
      return ResourceJson.read("", body, type);
    } catch (MalformedResource e) {
      throw new Problem(
          Kind.INVALID, String.valueOf(e.getMessage()), e.path().replace('.', '/'), List.of());
    }
  }

  static void checkKubeconfig(SecretText kubeconfig, String pointer) {
    try {
      KubeconfigReader.read(kubeconfig.bytes());
    } catch (Kubeconfig.Refused e) {
      throw new Problem(Kind.REFUSED, String.valueOf(e.getMessage()), pointer, List.of());
    }
  }

  /** The kubeconfig without the other contexts of the file and their credentials. */
  static SecretText reduced(SecretText accepted) {
    try {
      return KubeconfigWriter.write(KubeconfigReader.read(accepted.bytes()));
    } catch (Kubeconfig.Refused e) {
      throw new IllegalStateException(e);
    }
  }

  private RequestBody() {}
}
