package io.siterecovery.tests.failover;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Publishes the DNSEndpoints of the quorum cluster in Knot. It is paused at first. */
interface ExternalDns extends AutoCloseable {

  /** The fields of external-dns's CRD that Site Recovery uses. All others are pruned. */
  String CRD =
      """
      apiVersion: apiextensions.k8s.io/v1
      kind: CustomResourceDefinition
      metadata:
        name: dnsendpoints.externaldns.k8s.io
        annotations: {api-approved.kubernetes.io: "unapproved, for tests"}
      spec:
        group: externaldns.k8s.io
        scope: Namespaced
        names: {kind: DNSEndpoint, plural: dnsendpoints}
        versions:
          - name: v1alpha1
            served: true
            storage: true
            subresources: {status: {}}
            schema:
              openAPIV3Schema:
                type: object
                properties:
                  status: {type: object, properties: {observedGeneration: {type: integer}}}
                  spec:
                    type: object
                    properties:
                      endpoints:
                        type: array
                        items:
                          type: object
                          properties:
                            dnsName: {type: string}
                            recordType: {type: string}
                            recordTTL: {type: integer}
                            targets: {type: array, items: {type: string}}
      """;

  String PREFIX = "_owner-%{record_type}.";
  String OWNER = "heritage=external-dns,external-dns/owner=site-recovery";

  /**
   * The program that {@code -Dexternal-dns} names, or else a stand-in, because neither Debian nor
   * conda-forge has it.
   */
  static ExternalDns of(FailoverWorld in, KnotDns server) {
    String program = System.getProperty("external-dns");
    return program == null
        ? new ExternalDnsStandIn(in.world.apiServer("cluster3"), in.quorum, server)
        : new ExternalDnsProcess(program, in.world.kubeconfig("cluster3"), server);
  }

  void pause(boolean now);

  @Override
  void close();

  static JsonNode tree(String json) {
    try {
      return new ObjectMapper().readTree(json);
    } catch (IOException e) {
      throw new UncheckedIOException(json, e);
    }
  }
}
