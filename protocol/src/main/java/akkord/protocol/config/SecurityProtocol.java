package akkord.protocol.config;

/** A listener's security protocol, by Kafka's names. */
public enum SecurityProtocol {
    PLAINTEXT,
    SSL,
    SASL_PLAINTEXT,
    SASL_SSL;

    public boolean isEncrypted() {
        return this == SSL || this == SASL_SSL;
    }

    public boolean hasSasl() {
        return this == SASL_PLAINTEXT || this == SASL_SSL;
    }
}
