/**
 * The client of a mirror's source, over the network layer of kafka-clients, which brings TLS, SASL and the choice of versions. The
 * only package of the services that knows Kafka's classes. It sends only requests that read.
 */
@NullMarked
package akkord.protocol.services.mirror.source;

import org.jspecify.annotations.NullMarked;
