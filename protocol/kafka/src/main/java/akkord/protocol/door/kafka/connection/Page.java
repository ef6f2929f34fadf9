package akkord.protocol.door.kafka.connection;

/** What this port is, for people and programs that speak another protocol to it. */
public interface Page {

    /** Tells strangers nothing of the cluster. */
    Page BEFORE_LOGIN = new Page() {
        @Override
        public String html() {
            return "<!doctype html><title>Akkord</title><p>" + sentence() + "</p>";
        }

        @Override
        public String sentence() {
            return "this is a Kafka port of Akkord, for clients that log in by SASL";
        }
    };

    /** One small page. */
    String html();

    /** One sentence. */
    String sentence();
}
