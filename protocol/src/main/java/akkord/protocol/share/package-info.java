/**
 * The messages of a share-partition's keeper, which holds the state of one partition as one share group (KIP-932) reads
 * it. They cross nodes, since a keeper runs wherever its shard does; {@link akkord.protocol.share.ShareAccess} hides
 * its location.
 */
@NullMarked
package akkord.protocol.share;

import org.jspecify.annotations.NullMarked;
