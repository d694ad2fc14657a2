package io.siterecovery.model;

import io.siterecovery.model.crd.Names;
import io.siterecovery.model.crd.Schema;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Something that a user should know about a deployment. The control plane judges, and clients only
 * display.
 */
public record Finding(
    @Schema(
            value =
                "Critical: VMs are down or may be, or data is being lost. Warning: a risk. Info: advice.",
            words = {Finding.CRITICAL, Finding.WARNING, Finding.INFO})
        String severity,
    @Schema(value = "Machine-readable reason, which pgctl explain describes.", maxLength = 128)
        String reason,
    @Schema(
            "The site, node, group, plan or run that the finding is about. Unset if it sums up several.")
        @Nullable Subject about,
    @Schema("Time when the situation began, or was first observed.") @Nullable Instant since,
    @Schema(value = "The first of the affected VMs, groups or sites.", maxItems = MAX_SUBJECTS)
        List<Subject> subjects,
    @Schema(value = "Number of subjects, including those that are not listed.", min = 0) int count,
    @Schema(value = "What is the case, in one line.", maxLength = MAX_LINE) String message,
    @Schema(
            value = "Technical details, one line each.",
            maxLength = MAX_LINE,
            maxItems = MAX_DETAILS)
        List<String> details,
    @Schema("The next step. Unset if there is none, or if it would be refused.")
        @Nullable Action action) {

  public static final String CRITICAL = "Critical";
  public static final String WARNING = "Warning";
  public static final String INFO = "Info";

  /** The most severe first. */
  public static final List<String> SEVERITIES = List.of(CRITICAL, WARNING, INFO);

  public static final int MAX_FINDINGS = 100;

  static final int MAX_SUBJECTS = 10;
  static final int MAX_DETAILS = 20;
  static final int MAX_LINE = 1024;

  /** Applies the limits of the schema, because the API server would refuse the whole status. */
  public Finding {
    subjects = subjects.stream().limit(MAX_SUBJECTS).toList();
    message = UserText.line(message, MAX_LINE);
    details =
        details.stream()
            .filter(line -> !line.isEmpty())
            .limit(MAX_DETAILS)
            .map(line -> UserText.line(line, MAX_LINE))
            .toList();
  }

  public static Finding of(
      String severity, String reason, @Nullable Subject about, String message) {
    List<Subject> subjects = about == null ? List.of() : List.of(about);
    return FindingBuilder.builder()
        .severity(severity)
        .reason(reason)
        .about(about)
        .subjects(subjects)
        .count(subjects.size())
        .message(message)
        .details(List.of())
        .build();
  }

  /** Identifies the finding within its deployment, for as long as it lasts. */
  public String key() {
    return about == null ? reason : reason + "/" + about.id();
  }

  public Finding withSince(@Nullable Instant start) {
    return FindingBuilder.builder(this).since(start).build();
  }

  public Finding withSubjects(List<Subject> all) {
    return FindingBuilder.builder(this).subjects(all).count(all.size()).build();
  }

  public Finding withDetails(List<String> lines) {
    return FindingBuilder.builder(this).details(lines).build();
  }

  public Finding withAction(@Nullable Action next) {
    return FindingBuilder.builder(this).action(next).build();
  }

  public record Subject(
      @Schema(value = "Site, or the kind of the object.", maxLength = 63) String kind,
      @Schema(value = "Namespace of a VM, or of a group's VMs.", maxLength = Names.LABEL_LENGTH)
          @Nullable String namespace,
      @Schema(value = "Name of the site or the object.", maxLength = Names.SUBDOMAIN_LENGTH)
          String name) {

    public static Subject site(String name) {
      return new Subject("Site", null, name);
    }

    public static Subject node(String name) {
      return new Subject("Node", null, name);
    }

    public static Subject group(String namespace, String name) {
      return new Subject("ProtectionGroup", namespace, name);
    }

    public static Subject vm(String namespace, String name) {
      return new Subject("VirtualMachine", namespace, name);
    }

    /** The form that messages use. */
    public String id() {
      return namespace == null ? name : namespace + "/" + name;
    }
  }

  /**
   * pgctl renders it as a command, and Site Manager as a button. Both ignore a type that they do
   * not know.
   */
  public record Action(
      @Schema(
              value = "What to do with the site, node, group or run that the finding is about.",
              words = {
                RECOVER_SITE,
                FAIL_OVER,
                FAIL_BACK,
                REPAIR,
                APPROVE,
                DECIDE,
                WATCH_RUN,
                WATCH_FAILOVER,
                RUN_COMMANDS,
                REPLACE_CREDENTIAL,
                UNFREEZE,
                EXPLAIN,
                RECOVER_NODE,
                REPLACE_NODE,
                RESTORE
              })
          String type,
      @Schema(
              value = "The site at which to start the VMs, or whose data a repair keeps.",
              maxLength = Names.SUBDOMAIN_LENGTH)
          @Nullable String target,
      @Schema(
              value =
                  "The Failover to watch, the step to approve, the site of the node, the VM to restore, or the role of the site with the credential.",
              maxLength = 256)
          @Nullable String name,
      @Schema("True for an emergency failover.") @Nullable Boolean emergency,
      @Schema("True if a user may have to confirm that the source is off.")
          @Nullable Boolean confirm,
      @Schema(
              value = "Commands for an administrator. Further ones follow when these have run.",
              maxItems = ManualCommand.MAX_LISTED)
          @Nullable List<ManualCommand> commands) {

    public static final String RECOVER_SITE = "RecoverSite";
    public static final String FAIL_OVER = "FailOver";
    public static final String FAIL_BACK = "FailBack";
    public static final String REPAIR = "Repair";
    public static final String APPROVE = "Approve";
    public static final String DECIDE = "Decide";
    public static final String WATCH_RUN = "WatchRun";
    public static final String WATCH_FAILOVER = "WatchFailover";
    public static final String RUN_COMMANDS = "RunCommands";
    public static final String REPLACE_CREDENTIAL = "ReplaceCredential";
    public static final String UNFREEZE = "Unfreeze";
    public static final String EXPLAIN = "Explain";
    public static final String RECOVER_NODE = "RecoverNode";
    public static final String REPLACE_NODE = "ReplaceNode";
    public static final String RESTORE = "Restore";

    public static Action of(String type) {
      return named(type, null);
    }

    public static Action named(String type, @Nullable String name) {
      return FindingActionBuilder.builder().type(type).name(name).build();
    }

    public static Action to(String type, String target) {
      return FindingActionBuilder.builder().type(type).target(target).build();
    }

    public static Action emergencyTo(String type, String target, boolean confirm) {
      return FindingActionBuilder.builder()
          .type(type)
          .target(target)
          .emergency(true)
          .confirm(confirm)
          .build();
    }

    public static Action run(List<ManualCommand> commands) {
      return FindingActionBuilder.builder()
          .type(RUN_COMMANDS)
          .commands(commands.stream().distinct().limit(ManualCommand.MAX_LISTED).toList())
          .build();
    }
  }
}
