package io.siterecovery.model;

import io.siterecovery.model.crd.Names;
import io.siterecovery.model.crd.Rule;
import io.siterecovery.model.crd.Schema;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The order in which the groups of a service are recovered, and the steps between them. */
public record RecoveryPlanSpec(
        @Schema(
                        value =
                                "Stages in start order. A planned run stops them in reverse "
                                        + "order. A plan has at most 256 groups and 64 steps.",
                        minItems = 1,
                        maxItems = MAX_STAGES,
                        key = "name")
                List<Stage> stages) {

    public static final int MAX_STAGES = 16;
    public static final int MAX_GROUPS = 256;
    public static final int MAX_STEPS = 64;

    public static final String PAUSE = "Pause";
    public static final String CONTINUE = "Continue";

    /** Groups that are recovered in parallel. */
    public record Stage(
            @Schema(
                            value = "Name of the stage.",
                            pattern = Names.LABEL,
                            maxLength = Names.LABEL_LENGTH)
                    String name,
            @Schema(value = "ProtectionGroups of the stage.", maxItems = MAX_GROUPS)
                    @Nullable List<GroupRef> groups,
            @Schema(
                            "Selects ProtectionGroups by their labels. A group belongs to the "
                                    + "first stage that names or selects it.")
                    @Nullable Selector selector,
            @Schema(
                            value = "Steps to run, in order, before the groups start.",
                            maxItems = MAX_STEPS)
                    @Nullable List<Step> before,
            @Schema(value = "Steps to run, in order, once the groups run.", maxItems = MAX_STEPS)
                    @Nullable List<Step> after,
            @Schema(
                            value =
                                    "What happens if a group fails to recover. Pause: wait for a "
                                            + "RecoveryDecision. Continue: go on without it. Defaults to "
                                            + "Pause in planned runs, and to Continue in emergencies.",
                            words = {PAUSE, CONTINUE})
                    @Nullable String onFailure) {

        public List<GroupRef> namedGroups() {
            return Objects.requireNonNullElse(groups, List.of());
        }

        public List<Step> stepsBefore() {
            return Objects.requireNonNullElse(before, List.of());
        }

        public List<Step> stepsAfter() {
            return Objects.requireNonNullElse(after, List.of());
        }

        public Stream<Step> steps() {
            return Stream.concat(stepsBefore().stream(), stepsAfter().stream());
        }
    }

    public record GroupRef(
            @Schema(
                            value = "Namespace of the group's VMs.",
                            pattern = Names.LABEL,
                            maxLength = Names.LABEL_LENGTH)
                    String namespace,
            @Schema(
                            value = "Name of the ProtectionGroup.",
                            pattern = Names.SUBDOMAIN,
                            maxLength = Names.OWN_NAME_LENGTH)
                    String name) {}

    /** Namespaces are required, so that nobody can label a group of their own into a plan. */
    public record Selector(
            @Schema(
                            value = "Namespaces of the groups' VMs.",
                            pattern = Names.LABEL,
                            maxLength = Names.LABEL_LENGTH,
                            minItems = 1,
                            maxItems = MAX_GROUPS)
                    List<String> namespaces,
            @Schema(
                            value =
                                    "Labels that a group must have. If unset, all groups of the "
                                            + "namespaces are selected.",
                            maxLength = Names.LABEL_LENGTH,
                            maxItems = 16)
                    @Nullable Map<String, String> matchLabels) {}

    /** Something that happens between groups. */
    @Rule(value = "has(self.approval)", message = "a step needs an action: set approval")
    public record Step(
            @Schema(
                            value = "Name of the step, unique in the plan.",
                            pattern = Names.LABEL,
                            maxLength = Names.LABEL_LENGTH)
                    String name,
            @Schema("Restricts the step to some runs. If unset, all runs include it.")
                    @Nullable When when,
            @Schema("Waits until a user approves with a RecoveryDecision.")
                    @Nullable Approval approval) {}

    public record When(
            @Schema(
                            value = "Types of run that include the step.",
                            words = {RecoveryRunSpec.PLANNED, RecoveryRunSpec.EMERGENCY},
                            minItems = 1,
                            maxItems = 8)
                    @Nullable List<String> types,
            @Schema(
                            value = "Target clusters of the runs that include the step.",
                            maxLength = Names.SUBDOMAIN_LENGTH,
                            minItems = 1,
                            maxItems = 8)
                    @Nullable List<String> targets) {}

    public record Approval(
            @Schema(
                            value = "Kubernetes user names. One of these users must approve.",
                            minLength = 1,
                            maxLength = 256,
                            minItems = 1,
                            maxItems = 16)
                    List<String> users,
            @Schema("If true, the user who requested the run cannot approve.")
                    @Nullable Boolean notRequester) {}
}
