package io.siterecovery.tests.architecture;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.MethodModel;
import java.lang.classfile.instruction.ConstantInstruction;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the code that deletes objects in Kubernetes, Kafka, LINSTOR or the onboarding API.
 *
 * <p>A list of clients alone would miss the next client. So the search starts where a deletion
 * leaves our code: at the HTTP method DELETE, and at the deleting methods of any library. A new
 * client is found there, and then has to be either documented or added to {@link #CLIENTS}.
 */
final class DeleteCalls {

  /** They delete whatever they are told to, so their callers have to be documented instead. */
  static final Set<String> CLIENTS =
      Set.of(
          "ApiServer",
          "ClusterClient",
          "Deletions",
          "KubernetesApi",
          "LinstorApi",
          "Quorum",
          "ResourceHandle");

  static final String DELETING_METHOD = "delete([A-Z].*)?|endPod";

  private static final String OURS = "io.siterecovery.";

  /** Kafka removes a quota by altering it, and a user with a UserScramCredentialDeletion. */
  private static final String DELETING_LIBRARY_MEMBER =
      ".*\\.(delete([A-Z]\\w*)?|DELETE|evict|alterClientQuotas|\\w+Deletion\\.<init>)";

  /** Local files, the routes that our own servers offer, and the name of a right in Kafka. */
  private static final Set<String> HARMLESS_LIBRARIES =
      Set.of(
          "java.nio.file.Files",
          "io.vertx.ext.web.Router",
          "org.apache.kafka.common.acl.AclOperation");

  /** Here DELETE is in an admission rule, a route that Site Manager offers, or a LINSTOR flag. */
  private static final String NOT_A_REQUEST =
      "FencePolicy\\..*|DeploymentRoute\\..*|(Node|Replica|Snapshot)\\.(of|state)";

  /** The DRBD Operator's core returns this step, and its Controller deletes what the step names. */
  private static final String OPERATOR_STEP = "ClusterStep$Delete.<init>";

  /**
   * @param type the top-level class that makes the call
   * @param through the simple name of the client or library class, or {@code HTTP}
   */
  record Call(JavaClass type, String method, String through) {
    String caller() {
      return type.getSimpleName();
    }
  }

  static Stream<Call> in(JavaClass type) {
    return Stream.concat(deletingAccesses(type), httpDeletes(type));
  }

  private static Stream<Call> deletingAccesses(JavaClass type) {
    return type.getAccessesFromSelf().stream()
        .filter(DeleteCalls::deletes)
        .map(access ->
            new Call(
                topLevel(type),
                access.getOrigin().getName(),
                access.getTargetOwner().getSimpleName()));
  }

  private static boolean deletes(JavaAccess<?> access) {
    JavaClass owner = access.getTargetOwner();
    String member = owner.getName() + "." + access.getName();
    if (!member.startsWith(OURS)) {
      return member.matches(DELETING_LIBRARY_MEMBER)
          && !HARMLESS_LIBRARIES.contains(owner.getName());
    }
    return member.endsWith(OPERATOR_STEP)
        || (access.getName().matches(DELETING_METHOD) && isClient(owner));
  }

  private static boolean isClient(JavaClass type) {
    return Stream.concat(Stream.of(type), type.getAllRawInterfaces().stream())
        .anyMatch(one -> CLIENTS.contains(one.getSimpleName()));
  }

  /** ArchUnit does not see string constants, so these come from the class file. */
  private static Stream<Call> httpDeletes(JavaClass type) {
    try (InputStream file = type.getSource().orElseThrow().getUri().toURL().openStream()) {
      return ClassFile.of().parse(file.readAllBytes()).methods().stream()
          .filter(DeleteCalls::namesDelete)
          .map(method -> new Call(topLevel(type), sourceName(method), "HTTP"))
          .filter(call -> !(call.caller() + "." + call.method()).matches(NOT_A_REQUEST));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean namesDelete(MethodModel method) {
    return method.code().stream()
        .flatMap(code -> code.elementStream())
        .anyMatch(element ->
            element instanceof ConstantInstruction constant
                && "DELETE".equals(constant.constantValue()));
  }

  /** A lambda counts as the method that contains it. */
  private static String sourceName(MethodModel method) {
    return method.methodName().stringValue().replaceAll("^lambda\\$|\\$\\d+$", "");
  }

  private static JavaClass topLevel(JavaClass type) {
    return type.getEnclosingClass().map(DeleteCalls::topLevel).orElse(type);
  }

  private DeleteCalls() {}
}
