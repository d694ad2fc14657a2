package io.siterecovery.tests.conformance.rows;

import static io.siterecovery.tests.conformance.Target.eventually;
import static io.siterecovery.tests.conformance.rows.Checks.done;
import static io.siterecovery.tests.conformance.rows.Checks.message;
import static io.siterecovery.tests.conformance.rows.Checks.meta;
import static io.siterecovery.tests.conformance.rows.Checks.refused;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.siterecovery.tests.conformance.RawApi;
import io.siterecovery.tests.conformance.Target;

/** The subresource {@code pods/binding}, by which a scheduler assigns a pod to a node. */
final class BindingRows {
  private static final String ADMISSION = "/apis/admissionregistration.k8s.io/v1/";

  private BindingRows() {}

  static void once(Target t) throws Exception {
    String pod = pod(t, t.namespace("binding-once"));
    refused(bind(t, pod, "", "\"name\":\"other\""), 400, "BadRequest");
    refused(bind(t, pod, "", "\"name\":\"p\",\"uid\":\"other\""), 409, "Conflict");
    done(bind(t, pod, "?dryRun=All"));
    assertThat(done(t.api().get(pod)).path("spec").has("nodeName")).isFalse();

    done(bind(t, pod, ""));
    JsonNode bound = done(t.api().get(pod));
    assertThat(bound.at("/spec/nodeName").asText()).isEqualTo("n");
    assertThat(bound.at("/status/conditions/0/type").asText()).isEqualTo("PodScheduled");
    assertThat(bound.at("/status/conditions/0/status").asText()).isEqualTo("True");
    refused(bind(t, pod, ""), 409, "Conflict");
    done(t.api().delete(pod + "?gracePeriodSeconds=0"));
  }

  /** The policy also depends on the Namespace, which its match condition does not see. */
  static void admitted(Target t) throws Exception {
    String namespace = t.namespace("admitted");
    String pod = pod(t, namespace);
    for (String node : new String[] {"first", "second", "unselected"}) {
      t.create(
          "/api/v1/nodes",
          meta(
              "\"name\":\"%s\",\"labels\":{\"%s\":\"%s\"}"
                  .formatted(t.named(node), namespace, node)));
    }
    t.create(
        ADMISSION + "validatingadmissionpolicies",
        """
        {"metadata":{"name":"%1$s"},"spec":{"failurePolicy":"Fail",
         "paramKind":{"apiVersion":"v1","kind":"Node"},
         "matchConstraints":{"resourceRules":[{"apiGroups":[""],"apiVersions":["v1"],"operations":["CREATE"],"resources":["pods/binding"]}],
          "namespaceSelector":{"matchLabels":{"kubernetes.io/metadata.name":"%1$s"}}},
         "matchConditions":[{"name":"early","expression":"dyn(namespaceObject) == null && request.kind.kind == 'Binding' && object.target.name == 'n'"}],
         "validations":[{"expression":"params.metadata.name in namespaceObject.metadata.labels","reason":"Forbidden",
          "messageExpression":"object.metadata.name + ' waits for ' + params.metadata.name"}]}}
        """
            .formatted(namespace));
    t.create(
        ADMISSION + "validatingadmissionpolicybindings",
        """
        {"metadata":{"name":"%1$s"},"spec":{"policyName":"%1$s","validationActions":["Deny"],
         "paramRef":{"parameterNotFoundAction":"Deny",
          "selector":{"matchExpressions":[{"key":"%1$s","operator":"In","values":["first","second"]}]}}}}
        """
            .formatted(namespace));
    label(t, namespace, t.named("first"));
    eventually(() ->
        assertThat(message(bind(t, pod, "?dryRun=All")))
            .endsWith("p waits for " + t.named("second")));
    refused(bind(t, pod, ""), 403, "Forbidden");
    assertThat(done(t.api().get(pod)).path("spec").has("nodeName")).isFalse();

    label(t, namespace, t.named("second"));
    eventually(() -> done(bind(t, pod, "")));
    done(t.api().delete(pod + "?gracePeriodSeconds=0"));
  }

  private static void label(Target t, String namespace, String key) throws Exception {
    String patch = meta("\"labels\":{\"%s\":\"\"}".formatted(key));
    done(t.api().patch("/api/v1/namespaces/" + namespace, "merge", patch));
  }

  private static String pod(Target t, String namespace) throws Exception {
    String pods = "/api/v1/namespaces/" + namespace + "/pods";
    done(
        t.api()
            .post(
                pods,
                """
                {"metadata":{"name":"p"},"spec":{"containers":[{"name":"a","image":"b"}]}}\
                """));
    return pods + "/p";
  }

  private static RawApi.Answer bind(Target t, String pod, String query) throws Exception {
    return bind(t, pod, query, "\"name\":\"p\"");
  }

  private static RawApi.Answer bind(Target t, String pod, String query, String metadata)
      throws Exception {
    String binding =
        """
        {"apiVersion":"v1","kind":"Binding","metadata":{%s},"target":{"kind":"Node","name":"n"}}\
        """
            .formatted(metadata);
    return t.api().post(pod + "/binding" + query, binding);
  }
}
