package akkord.sharding.cli;

import akkord.sharding.cli.output.OutputFormat;
import picocli.CommandLine.Option;

/** A command that prints what a node reports, as text or as JSON. */
public abstract class ReportCommand extends NodeCommand {

    @Option(names = "--output", paramLabel = "text|json", description = "For people, or for programs (default: text).")
    protected OutputFormat output = OutputFormat.TEXT;

    protected final boolean isJson() {
        return output == OutputFormat.JSON;
    }
}
