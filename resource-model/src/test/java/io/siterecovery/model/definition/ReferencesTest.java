package io.siterecovery.model.definition;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReferencesTest {

  @Test
  void finds_all_that_a_vm_cannot_start_without() throws JsonProcessingException {
    assertThat(
            of(
                """
                metadata: {namespace: shop, name: web}
                spec:
                  instancetype: {name: u1.medium, revisionName: web-u1-1}
                  preference: {name: linux, kind: virtualmachinepreferences}
                  template:
                    spec:
                      serviceAccountName: launcher
                      accessCredentials:
                        - sshPublicKey: {source: {secret: {secretName: keys}}}
                        - userPassword: {source: {secret: {secretName: passwords}}}
                      networks:
                        - {name: default, pod: {}}
                        - {name: lan, multus: {networkName: vlan10}}
                        - {name: san, multus: {networkName: storage/vlan20}}
                      volumes:
                        - {name: a, secret: {secretName: app, optional: true}}
                        - {name: b, configMap: {name: settings}}
                        - {name: c, sysprep: {secret: {name: unattend}}}
                        - {name: d, sysprep: {configMap: {name: unattend}}}
                        - {name: e, serviceAccount: {serviceAccountName: robot}}
                        - {name: f, cloudInitNoCloud: {secretRef: {name: user}, networkDataSecretRef: {name: net}}}
                        - {name: g, cloudInitConfigDrive: {secretRef: {name: user}}}
                        - {name: h, containerDisk: {image: tools, imagePullSecret: pull}}
                        - {name: i, persistentVolumeClaim: {claimName: disk}}
                """))
        .containsExactly(
            "VirtualMachineClusterInstancetype u1.medium (optional)",
            "ControllerRevision shop/web-u1-1",
            "VirtualMachinePreference shop/linux",
            "ServiceAccount shop/launcher",
            "Secret shop/app (optional)",
            "ConfigMap shop/settings",
            "Secret shop/unattend",
            "ConfigMap shop/unattend",
            "ServiceAccount shop/robot",
            "Secret shop/user",
            "Secret shop/net",
            "Secret shop/pull (optional)",
            "Secret shop/keys",
            "Secret shop/passwords",
            "NetworkAttachmentDefinition shop/vlan10",
            "NetworkAttachmentDefinition storage/vlan20");
  }

  @Test
  void finds_what_annotations_and_device_claims_name() throws JsonProcessingException {
    assertThat(
            of(
                """
                metadata: {namespace: shop, name: web}
                spec:
                  template:
                    metadata:
                      annotations:
                        hooks.kubevirt.io/hookSidecars: '[{"image": "x"}, {"configMap": {"name": "hook", "key": "h.sh"}}, {"pvc": {"name": "tools"}}]'
                        v1.multus-cni.io/default-network: storage/flat
                        k8s.v1.cni.cncf.io/networks: 'one, other/two@eth1'
                    spec:
                      resourceClaims:
                        - {name: gpu, resourceClaimTemplateName: one-gpu}
                        - {name: nic, resourceClaimName: nic-7}
                """))
        .containsExactly(
            "ConfigMap shop/hook",
            "PersistentVolumeClaim shop/tools",
            "NetworkAttachmentDefinition shop/one",
            "NetworkAttachmentDefinition other/two",
            "NetworkAttachmentDefinition storage/flat",
            "ResourceClaimTemplate shop/one-gpu",
            "ResourceClaim shop/nic-7");
    assertThat(
            of(
                """
                metadata: {namespace: shop, name: web}
                spec:
                  template:
                    metadata:
                      annotations:
                        hooks.kubevirt.io/hookSidecars: '[{'
                        k8s.v1.cni.cncf.io/networks: '[{"name": "one"}]'
                """))
        .containsExactly("NetworkAttachmentDefinition shop/one");
  }

  @Test
  void the_fence_is_no_reference_and_an_empty_namespace_is_the_vms_own()
      throws JsonProcessingException {
    assertThat(
            of(
                """
                metadata: {namespace: shop, name: web}
                spec:
                  template:
                    metadata:
                      annotations:
                        k8s.v1.cni.cncf.io/networks: '[{"name": "two", "namespace": ""}]'
                    spec:
                      networks: [{name: a, multus: {networkName: /one}}]
                      volumes: [{name: a, configMap: {name: site-recovery-fence}}]
                """))
        .containsExactly(
            "NetworkAttachmentDefinition shop/one", "NetworkAttachmentDefinition shop/two");
  }

  @Test
  void finds_references_outside_volumes_and_networks() throws JsonProcessingException {
    assertThat(
            of(
                """
                metadata: {namespace: shop, name: web}
                spec:
                  instancetype: {name: u1.medium}
                  template:
                    spec:
                      priorityClassName: gold
                      domain: {firmware: {kernelBoot: {container: {image: k, imagePullSecret: pull}}}}
                      volumes:
                        - {name: a, ephemeral: {persistentVolumeClaim: {claimName: base}}}
                status:
                  instancetypeRef: {controllerRevisionRef: {name: web-u1-2}}
                  preferenceRef: {controllerRevisionRef: {name: of-nothing}}
                """))
        .containsExactly(
            "VirtualMachineClusterInstancetype u1.medium (optional)",
            "ControllerRevision shop/web-u1-2",
            "Secret shop/pull (optional)",
            "PriorityClass gold",
            "PersistentVolumeClaim shop/base");
  }

  @Test
  void malformed_fields_are_no_references() throws JsonProcessingException {
    assertThat(
            of(
                """
                metadata: {namespace: shop, name: web}
                spec:
                  instancetype: text
                  template: {spec: {volumes: {name: a}, networks: [7, {multus: {}}]}}
                """))
        .isEmpty();
  }

  private static List<String> of(String vm) throws JsonProcessingException {
    return References.of(new YAMLMapper().readTree(vm)).stream()
        .map(r -> r + (r.optional() ? " (optional)" : ""))
        .toList();
  }
}
