/** The routes that describe topics, partitions and brokers, and the topic lookups that other routes use. */
@NullMarked
package akkord.protocol.door.http.topic;

import org.jspecify.annotations.NullMarked;
