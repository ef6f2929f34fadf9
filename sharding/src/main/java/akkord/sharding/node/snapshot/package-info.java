/** Wires the snapshots of {@code akkord.sharding.snapshot} to a node: its object store, its mirrors and its gRPC port. */
@NullMarked
package akkord.sharding.node.snapshot;

import org.jspecify.annotations.NullMarked;
