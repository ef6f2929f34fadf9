/** The command {@code akkord mirror}. Talks to a node only through the gRPC client. */
@NullMarked
package akkord.sharding.cli.mirror;

import org.jspecify.annotations.NullMarked;
