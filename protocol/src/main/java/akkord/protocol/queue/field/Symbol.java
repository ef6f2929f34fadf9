package akkord.protocol.queue.field;

/** AMQP 1.0's symbol. Other protocols show it as a string. */
public record Symbol(String text) {

    @Override
    public String toString() {
        return text;
    }
}
