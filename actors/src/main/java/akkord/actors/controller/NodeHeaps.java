package akkord.actors.controller;

import akkord.protocol.memory.core.StateKind;
import akkord.protocol.memory.core.StateLimits;

/** Tells the controller how much heap each node has for a kind of state. */
@FunctionalInterface
public interface NodeHeaps {

    NodeHeaps UNLIMITED = (node, kind) -> StateLimits.UNLIMITED;

    long bytesMax(int node, StateKind kind);
}
