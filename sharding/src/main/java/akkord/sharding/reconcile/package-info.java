/**
 * Reconciles this node's partition replicas with the cluster's metadata: a pure comparison, and the actor that applies
 * the difference to a bounded number of replicas at a time. Refers to replicas by id and to folders by name; opens no
 * log itself.
 */
@NullMarked
package akkord.sharding.reconcile;

import org.jspecify.annotations.NullMarked;
