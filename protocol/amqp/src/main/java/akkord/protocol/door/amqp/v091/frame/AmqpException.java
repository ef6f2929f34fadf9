package akkord.protocol.door.amqp.v091.frame;

/** An error that closes a channel or a connection. Its message is the reply text, which begins with the code's name as RabbitMQ's does. */
public final class AmqpException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final ReplyCode code;
    private final String replyText;

    AmqpException(ReplyCode code, String sentence) {
        super(null, null, false, false);
        this.code = code;
        this.replyText = code + " - " + sentence.replaceAll("\\p{Cntrl}", " ");
    }

    public ReplyCode code() {
        return code;
    }

    @Override
    public String getMessage() {
        return replyText;
    }
}
