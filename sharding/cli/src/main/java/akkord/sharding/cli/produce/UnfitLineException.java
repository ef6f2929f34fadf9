package akkord.sharding.cli.produce;

/** A line cannot be parsed into a record. The caller prefixes the message with the file and line number. */
final class UnfitLineException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    UnfitLineException(String message) {
        super(message, null, false, false);
    }
}
