package io.siterecovery.model;

import io.siterecovery.model.crd.Names;
import io.siterecovery.model.crd.Schema;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A command that an administrator has to run. */
public record ManualCommand(
    @Schema(
            value = "Node to run it on. Unset for a command of the LINSTOR client.",
            maxLength = Names.SUBDOMAIN_LENGTH)
        @Nullable String node,
    @Schema(value = "The command line.", maxLength = 2048) String command,
    @Schema("What a LINSTOR command changes, for programs that make the change themselves.")
        @Nullable LinstorChange linstor) {
  public ManualCommand(@Nullable String node, String command) {
    this(node, command, null);
  }

  public record LinstorChange(
      @Schema(
              value = "RemoveNode removes a lost node with its replicas. AddReplica adds one.",
              words = {REMOVE_NODE, ADD_REPLICA})
          String type,
      @Schema(
              value = "The node to remove, or the preferred node of the replica.",
              maxLength = Names.SUBDOMAIN_LENGTH)
          String node,
      @Schema(value = "The resource of the replica.", maxLength = 255) @Nullable String resource,
      @Schema(value = "The storage pool of the replica. Unset if any will do.", maxLength = 255)
          @Nullable String pool) {
    public static final String REMOVE_NODE = "RemoveNode";
    public static final String ADD_REPLICA = "AddReplica";
  }

  public static final int MAX_LISTED = 1024;

  private static final Pattern ENTRY = Pattern.compile("on ([^\\s,:]+)(?:, [^:]*)?: (.+)");

  /**
   * Reads the stored format of {@code status.operation.commands}: {@code on <node>[, <why>]:
   * <command>}.
   */
  public static ManualCommand ofEntry(String entry) {
    Matcher parts = ENTRY.matcher(entry);
    return parts.matches()
        ? new ManualCommand(parts.group(1), parts.group(2))
        : new ManualCommand(null, entry);
  }
}
