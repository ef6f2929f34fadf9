package akkord.sharding;

import akkord.sharding.cli.FailureMessages;
import akkord.sharding.cli.output.StandardOutput;
import java.util.List;
import picocli.CommandLine;

/**
 * Where the program begins. Exit codes, for every command: 0 done, 1 it failed, 2 the command line or the
 * configuration is wrong.
 */
public final class Main {

    static final long STARTED_MILLIS = System.currentTimeMillis();

    private Main() {}

    public static void main(String[] args) {
        boolean starts = args.length > 0 && args[0].equals(StartCommand.NAME);
        if (starts) NameCache.shorten();
        if (starts) Preload.begin();
        int exitCode = starts ? commandLine(List.of(StartCommand.class)).execute(args) : run(args);
        // A node ends by the signal that stops it, long after `start` has returned.
        if (exitCode != StartCommand.RUNNING) System.exit(exitCode);
    }

    private static int run(String[] args) {
        StandardOutput output = StandardOutput.install();
        CommandLine commandLine = output.serve(commandLine(neededFor(args)));
        return output.end(commandLine.execute(args), commandLine.getErr());
    }

    /** The one that is named; all of them for help, suggestions and completion. */
    private static List<Class<?>> neededFor(String[] args) {
        for (Class<?> command : AkkordCommand.SUBCOMMANDS)
            if (args.length > 0
                    && command != CompletionCommand.class
                    && command.getAnnotation(CommandLine.Command.class).name().equals(args[0])) return List.of(command);
        return AkkordCommand.SUBCOMMANDS;
    }

    /** Every command; what it prints goes where {@link CommandLine#setOut} says, and records to {@link System#out}. */
    public static CommandLine commandLine() {
        return commandLine(AkkordCommand.SUBCOMMANDS);
    }

    /** Reading the annotations of every command costs a start a tenth of its time; it needs one of them. */
    private static CommandLine commandLine(List<Class<?>> subcommands) {
        CommandLine akkord = new CommandLine(new AkkordCommand());
        subcommands.forEach(akkord::addSubcommand);
        return FailureMessages.install(akkord.setCaseInsensitiveEnumValuesAllowed(true));
    }
}
