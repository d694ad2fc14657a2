package io.siterecovery.pgctl;

import io.siterecovery.pgctl.output.Terminal;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code pgctl completion}: prints a script that completes commands, options and names. */
@Command(
    name = "completion",
    description = {
      "Print a shell completion script for bash or zsh.",
      "To enable completion, add this to ~/.bashrc or ~/.zshrc: source <(pgctl completion bash)"
    })
final class CompletionCommand implements Callable<Integer> {

  /** The supported shells. */
  enum Shell {
    BASH,
    ZSH
  }

  private static final String BASH =
      """
      _pgctl() {
          local IFS=$'\\n'
          COMPREPLY=($(compgen -W "$("${COMP_WORDS[0]}" __complete "${COMP_WORDS[@]:1:COMP_CWORD}" 2>/dev/null)" \\
              -- "${COMP_WORDS[COMP_CWORD]}"))
      }
      complete -o default -F _pgctl pgctl bin/pgctl\
      """;

  private static final String ZSH =
      """
      autoload -Uz compinit && (( ${+functions[compdef]} )) || compinit
      _pgctl() {
          local -a found
          found=("${(@f)$("${words[1]}" __complete "${(@)words[2,CURRENT]}" 2>/dev/null)}")
          compadd -a found || _files
      }
      compdef _pgctl pgctl\
      """;

  @Parameters(index = "0", paramLabel = "bash|zsh", description = "Shell to print the script for.")
  private Shell shell = Shell.BASH;

  @Override
  public Integer call() {
    Terminal.ofProcess()
        .document(
            switch (shell) {
              case BASH -> BASH;
              case ZSH -> ZSH;
            });
    return 0;
  }
}
