package io.siterecovery.pgctl;

import io.siterecovery.pgctl.output.Terminal;

/** {@code pgctl completion}: scripts that let a shell complete commands, options and names. */
final class CompletionCommand implements CommandSyntax.Command {

    /** Shells with a script. */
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
            complete -o default -F _pgctl pgctl bin/pgctl""";

    private static final String ZSH =
            """
            autoload -Uz compinit && (( ${+functions[compdef]} )) || compinit
            _pgctl() {
                local -a found
                found=("${(@f)$("${words[1]}" __complete "${(@)words[2,CURRENT]}" 2>/dev/null)}")
                compadd -a found || _files
            }
            compdef _pgctl pgctl""";

    private Shell shell = Shell.BASH;

    @Override
    public void declare(CommandSyntax syntax) {
        syntax.about(
                        "Prints a completion script for bash or zsh.",
                        "Now, and for each new shell from ~/.bashrc or ~/.zshrc: source <(pgctl completion bash)")
                .parameter("bash|zsh", "Your shell.", "1", Shell.class, value -> shell = value);
    }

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
