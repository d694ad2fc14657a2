package io.siterecovery.tests.platform;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.siterecovery.model.ResourceKind;
import io.siterecovery.tests.architecture.WithoutTests;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * Finds the calls of Kubernetes APIs in the compiled code, also those for situations that no test
 * plays. Only calls that name their kind can be found.
 */
class CalledRightsTest {

  private static final Set<String> CLIENTS = Set.of("KubernetesApi", "KubernetesCluster", "Quorum");

  /** Methods of these names write, whoever has them. Reads may be of a cache. */
  private static final Set<String> WRITES = Set.of("create", "patch", "mergePatch", "delete");

  private static final Map<String, List<String>> VERBS =
      Map.ofEntries(
          Map.entry("get", List.of("get")),
          Map.entry("list", List.of("list")),
          Map.entry("find", List.of("list")),
          Map.entry("tryToList", List.of("list")),
          Map.entry("follow", List.of("list", "watch")),
          Map.entry("create", List.of("create")),
          Map.entry("patch", List.of("patch")),
          Map.entry("dryRunPatch", List.of("patch")),
          Map.entry("mergePatch", List.of("patch")),
          Map.entry("merge", List.of("patch")),
          Map.entry("patchStatus", List.of("patch")),
          Map.entry("mergePatchStatus", List.of("patch")),
          Map.entry("delete", List.of("delete")),
          Map.entry("deleteUnchanged", List.of("delete")));

  /**
   * @param client the name of the method or field that gives it
   * @param resource {@code group/plural}
   */
  private record Call(String client, String verb, String resource) {}

  @Test
  void each_call_of_the_control_plane_is_allowed_on_its_cluster() throws Exception {
    Map<String, Set<String>> quorum = RightsTest.rights("rbac-quorum.yaml", "rbac-dns.yaml");
    Map<String, Set<String>> site = RightsTest.rights("rbac-workload.yaml", "rbac-network.yaml");
    // KubeVirt binds its role kubevirt.io:default to every authenticated user.
    site.put("kubevirt.io/kubevirts", Set.of("get", "list"));
    Map<Call, Set<String>> calls = calls("io.siterecovery.failover", "io.siterecovery.watchers");
    assertThat(calls).hasSizeGreaterThan(50);
    calls.forEach((call, locations) -> {
      Set<String> there = quorum.getOrDefault(call.resource(), Set.of());
      Set<String> here = site.getOrDefault(call.resource(), Set.of());
      boolean allowed =
          switch (call.client()) {
            case "quorum" -> there.contains(call.verb());
            case "cluster" -> here.contains(call.verb());
            default -> there.contains(call.verb()) || here.contains(call.verb());
          };
      assertThat(allowed).as("%s, by %s", call, locations).isTrue();
    });
  }

  /** The classes that make each call. */
  private static Map<Call, Set<String>> calls(String... packages) throws Exception {
    Map<Call, Set<String>> calls = new HashMap<>();
    for (JavaClass type :
        new ClassFileImporter().withImportOption(new WithoutTests()).importPackages(packages)) {
      try (InputStream bytes = type.getSource().orElseThrow().getUri().toURL().openStream()) {
        for (MethodModel method : ClassFile.of().parse(bytes.readAllBytes()).methods()) {
          Optional<CodeModel> code = method.code();
          if (code.isPresent()) {
            for (Call call : calls(code.get())) {
              calls.computeIfAbsent(call, _ -> new TreeSet<>()).add(type.getSimpleName());
            }
          }
        }
      }
    }
    return calls;
  }

  /** The client and the kind of a call are loaded before it. */
  private static Set<Call> calls(CodeModel code) throws ReflectiveOperationException {
    Set<Call> calls = new HashSet<>();
    String client = "unknown";
    Optional<ResourceKind> kind = Optional.empty();
    for (CodeElement element : code) {
      if (element instanceof FieldInstruction field) {
        String name = field.name().stringValue();
        if (field.type().stringValue().endsWith("/ResourceKind;")) {
          kind = constant(name);
        } else if (isClient(field.type().stringValue())) {
          client = name;
        }
      } else if (element instanceof InvokeInstruction call) {
        String name = call.name().stringValue();
        String type = call.type().stringValue();
        if (isClient(type.substring(type.indexOf(')') + 1))) {
          client = name;
        } else if ((isClient("L" + call.owner().asInternalName() + ";") || WRITES.contains(name))
            && type.contains("/ResourceKind;")
            && kind.isPresent()) {
          String resource =
              kind.get().group()
                  + "/"
                  + kind.get().plural()
                  + (name.endsWith("Status") ? "/status" : "");
          for (String verb : VERBS.getOrDefault(name, List.of())) {
            calls.add(new Call(client, verb, resource));
          }
          kind = Optional.empty();
          client = "unknown";
        }
      }
    }
    return calls;
  }

  private static boolean isClient(String type) {
    return CLIENTS.contains(type.replaceAll(".*/|;", ""));
  }

  private static Optional<ResourceKind> constant(String name) throws ReflectiveOperationException {
    for (var field : ResourceKind.class.getFields()) {
      if (field.getName().equals(name) && field.get(null) instanceof ResourceKind kind) {
        return Optional.of(kind);
      }
    }
    return Optional.empty();
  }
}
