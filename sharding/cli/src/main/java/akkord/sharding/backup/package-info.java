/** Takes a backup of a running cluster into a folder, checks it, and restores it. A client of the gRPC port; knows nothing of a node's inside or of the command line. */
@NullMarked
package akkord.sharding.backup;

import org.jspecify.annotations.NullMarked;
