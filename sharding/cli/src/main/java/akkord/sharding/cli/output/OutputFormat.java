package akkord.sharding.cli.output;

/** How commands that list or describe print: for people, or for programs. */
public enum OutputFormat {
    TEXT,
    JSON
}
