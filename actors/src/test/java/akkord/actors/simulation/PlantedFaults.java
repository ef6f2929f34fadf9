package akkord.actors.simulation;

import akkord.actors.controller.SimulatedController;
import akkord.actors.partition.core.FaultyReplicas;

/** Which rule is broken, to show that the simulator finds it. */
record PlantedFaults(
        FaultyReplicas.Fault replicas,
        SimulatedController.Fault controller,
        SimulatedLog.Fault log,
        Appending.Fault appending) {

    /** Of the histories that suffer from it. */
    Kind kind() {
        if (controller == SimulatedController.Fault.MOVE_ENDS_WHILE_A_REPLICA_LAGS) return Kind.BALANCE;
        if (replicas.isOfCompaction()) return Kind.COMPACTION;
        if (replicas.isOfDamage() || controller.isOfDamage()) return Kind.BIT_ROT;
        return log.isOfTransactions() ? Kind.TRANSACTIONS : Kind.ORDINARY;
    }

    static final PlantedFaults NONE = of(FaultyReplicas.Fault.NONE);

    static PlantedFaults of(FaultyReplicas.Fault fault) {
        return new PlantedFaults(fault, SimulatedController.Fault.NONE, SimulatedLog.Fault.NONE, Appending.Fault.NONE);
    }

    static PlantedFaults of(SimulatedController.Fault fault) {
        return new PlantedFaults(FaultyReplicas.Fault.NONE, fault, SimulatedLog.Fault.NONE, Appending.Fault.NONE);
    }

    static PlantedFaults of(SimulatedLog.Fault fault) {
        return new PlantedFaults(
                FaultyReplicas.Fault.NONE, SimulatedController.Fault.NONE, fault, Appending.Fault.NONE);
    }

    static PlantedFaults of(Appending.Fault fault) {
        return new PlantedFaults(
                FaultyReplicas.Fault.NONE, SimulatedController.Fault.NONE, SimulatedLog.Fault.NONE, fault);
    }
}
