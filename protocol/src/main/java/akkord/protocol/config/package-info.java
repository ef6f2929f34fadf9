/**
 * The schema of every topic, broker and group setting under Kafka's names, and the resulting typed values. Reads a
 * parsed configuration or a map of strings, and uses no actors. Knows {@code akkord.protocol.domain}; every other
 * package may know it.
 */
@NullMarked
package akkord.protocol.config;

import org.jspecify.annotations.NullMarked;
