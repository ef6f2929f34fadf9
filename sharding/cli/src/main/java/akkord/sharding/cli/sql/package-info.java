/**
 * The command {@code akkord sql} and its interactive shell. Talks to a node only through the gRPC client.
 */
@NullMarked
package akkord.sharding.cli.sql;

import org.jspecify.annotations.NullMarked;
