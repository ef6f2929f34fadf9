package akkord.sharding.cli.produce;

/** No record can be made of a line. The message is a sentence without its subject, the line's place. */
final class UnfitLineException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    UnfitLineException(String message) {
        super(message, null, false, false);
    }
}
