package io.siterecovery.sandbox.kubernetes.cel;

import static dev.cel.common.CelFunctionDecl.newFunctionDeclaration;
import static dev.cel.common.CelOverloadDecl.newMemberOverload;
import static dev.cel.common.types.SimpleType.BOOL;
import static dev.cel.common.types.SimpleType.DYN;
import static dev.cel.common.types.SimpleType.STRING;

import dev.cel.common.CelFunctionDecl;
import dev.cel.runtime.CelFunctionBinding;
import java.util.List;
import java.util.function.BiPredicate;

/**
 * The value of {@code authorizer.requestResource} in an admission policy.
 *
 * @param allows whether the requester may use a verb on a subresource of the object
 */
public record ResourceCheck(String subresource, BiPredicate<String, String> allows) {

  private record Decision(boolean allowed) {}

  static final List<CelFunctionDecl> DECLARATIONS =
      List.of(
          newFunctionDeclaration("subresource", newMemberOverload("subresource", DYN, DYN, STRING)),
          newFunctionDeclaration("check", newMemberOverload("check", DYN, DYN, STRING)),
          newFunctionDeclaration("allowed", newMemberOverload("allowed", BOOL, DYN)));

  static final List<CelFunctionBinding> FUNCTIONS =
      List.of(
          CelFunctionBinding.from(
              "subresource",
              ResourceCheck.class,
              String.class,
              (check, name) -> new ResourceCheck(name, check.allows)),
          CelFunctionBinding.from(
              "check",
              ResourceCheck.class,
              String.class,
              (check, verb) -> new Decision(check.allows.test(verb, check.subresource))),
          CelFunctionBinding.from("allowed", Decision.class, Decision::allowed));
}
