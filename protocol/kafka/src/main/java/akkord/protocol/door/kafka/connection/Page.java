package akkord.protocol.door.kafka.connection;

/** Describes this port to people and programs that speak another protocol to it. */
public interface Page {

    /** Reveals nothing about the cluster to unauthenticated clients. */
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
