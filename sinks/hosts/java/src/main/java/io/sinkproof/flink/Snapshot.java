package io.sinkproof.flink;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.flink.runtime.OperatorIDPair;
import org.apache.flink.runtime.checkpoint.JobManagerTaskRestore;
import org.apache.flink.runtime.checkpoint.OperatorSubtaskState;
import org.apache.flink.runtime.checkpoint.RoundRobinOperatorStateRepartitioner;
import org.apache.flink.runtime.checkpoint.StateAssignmentOperation;
import org.apache.flink.runtime.checkpoint.StateObjectCollection;
import org.apache.flink.runtime.checkpoint.TaskStateSnapshot;
import org.apache.flink.runtime.jobgraph.JobVertex;
import org.apache.flink.runtime.jobgraph.OperatorID;
import org.apache.flink.runtime.state.KeyGroupRange;
import org.apache.flink.runtime.state.KeyGroupRangeAssignment;
import org.apache.flink.runtime.state.KeyedStateHandle;
import org.apache.flink.runtime.state.OperatorStateHandle;
import org.apache.flink.runtime.state.StreamStateHandle;

/** The serialized state of all operators at one checkpoint. Flink's own code redistributes it. */
final class Snapshot {
  private final long number;
  private final long id;
  private final Map<OperatorID, Map<Integer, OperatorSubtaskState>> states = new HashMap<>();
  private final Map<OperatorID, byte[]> coordinators = new HashMap<>();
  private final Map<OperatorID, Map<Integer, List<Committables.Held>>> held = new HashMap<>();

  /** Takes its number in the journal, and that which the tasks see. A later job may reuse that. */
  Snapshot(long number, long id) {
    this.number = number;
    this.id = id;
  }

  long number() {
    return number;
  }

  long id() {
    return id;
  }

  synchronized void addCoordinator(OperatorID operator, byte[] state) {
    coordinators.put(operator, state);
  }

  synchronized byte[] coordinator(OperatorID operator) {
    return coordinators.get(operator);
  }

  /**
   * Adds a task's state, which may be null. Returns whether anything but its committables could
   * hold a record.
   */
  synchronized boolean add(
      JobVertex vertex,
      int index,
      TaskStateSnapshot task,
      Map<OperatorID, List<Committables.Held>> committables) {
    committables.forEach(
        (owner, list) -> held.computeIfAbsent(owner, key -> new TreeMap<>()).put(index, list));
    boolean holdsData = coordinators.values().stream().anyMatch(it -> it != null && it.length > 0);
    for (OperatorIDPair ids : vertex.getOperatorIDs()) {
      OperatorID operator = ids.getGeneratedOperatorID();
      OperatorSubtaskState state = task == null ? null : task.getSubtaskStateByOperatorID(operator);
      state = state == null ? OperatorSubtaskState.builder().build() : state;
      states.computeIfAbsent(operator, key -> new TreeMap<>()).put(index, state);
      holdsData |= !committables.containsKey(operator) && holdsData(state);
    }
    return holdsData;
  }

  synchronized boolean hasState(JobVertex vertex) {
    return vertex.getOperatorIDs().stream()
        .map(ids -> states.getOrDefault(ids.getGeneratedOperatorID(), Map.of()))
        .flatMap(subtasks -> subtasks.values().stream())
        .anyMatch(OperatorSubtaskState::hasState);
  }

  /** Returns the committables that a subtask may get: its own, or any after rescaling. */
  synchronized List<Committables.Held> committables(OperatorID owner, JobVertex vertex, int index) {
    Map<Integer, List<Committables.Held>> old = held.getOrDefault(owner, Map.of());
    return old.size() == vertex.getParallelism()
        ? old.get(index)
        : old.values().stream().flatMap(List::stream).toList();
  }

  /**
   * Returns the share of one subtask, at the parallelism that the vertex has now. Flink promises no
   * order among the states of several former subtasks, so it may be reversed.
   */
  synchronized JobManagerTaskRestore share(JobVertex vertex, int index, boolean reversed) {
    KeyGroupRange keys =
        KeyGroupRangeAssignment.computeKeyGroupRangeForOperatorIndex(
            Plan.maxParallelism(vertex), vertex.getParallelism(), index);
    TaskStateSnapshot task = new TaskStateSnapshot();
    for (OperatorIDPair ids : vertex.getOperatorIDs()) {
      OperatorID operator = ids.getGeneratedOperatorID();
      var old = List.copyOf(states.getOrDefault(operator, Map.of()).values());
      if (old.isEmpty()) {
        continue;
      }
      int now = vertex.getParallelism();
      task.putSubtaskStateByOperatorID(
          operator,
          OperatorSubtaskState.builder()
              .setManagedOperatorState(
                  split(old, OperatorSubtaskState::getManagedOperatorState, now, index, reversed))
              .setRawOperatorState(
                  split(old, OperatorSubtaskState::getRawOperatorState, now, index, reversed))
              .setManagedKeyedState(select(old, OperatorSubtaskState::getManagedKeyedState, keys))
              .setRawKeyedState(select(old, OperatorSubtaskState::getRawKeyedState, keys))
              .build());
    }
    return new JobManagerTaskRestore(id, task);
  }

  /** Returns whether the plan has every operator that has state here, as Flink requires. */
  synchronized boolean fits(Plan plan) {
    List<OperatorID> present =
        plan.vertices().stream()
            .flatMap(vertex -> vertex.getOperatorIDs().stream())
            .map(OperatorIDPair::getGeneratedOperatorID)
            .toList();
    return states.entrySet().stream()
        .filter(entry -> entry.getValue().values().stream().anyMatch(Snapshot::holdsData))
        .allMatch(entry -> present.contains(entry.getKey()));
  }

  private static boolean holdsData(OperatorSubtaskState state) {
    return state.getManagedKeyedState().hasState()
        || state.getRawKeyedState().hasState()
        || Stream.concat(
                state.getManagedOperatorState().stream(), state.getRawOperatorState().stream())
            .flatMap(handle -> handle.getStateNameToPartitionOffsets().values().stream())
            .anyMatch(list -> list.getOffsets().length > 0);
  }

  private static StateObjectCollection<OperatorStateHandle> split(
      List<OperatorSubtaskState> old,
      Function<OperatorSubtaskState, StateObjectCollection<OperatorStateHandle>> kind,
      int parallelism,
      int index,
      boolean reversed) {
    var handles = old.stream().map(state -> kind.apply(state).asList()).toList();
    List<OperatorStateHandle> share =
        new ArrayList<>(
            RoundRobinOperatorStateRepartitioner.INSTANCE
                .repartitionState(handles, old.size(), parallelism)
                .get(index));
    // Flink leaves them in the hash order of random names.
    List<StreamStateHandle> streams =
        handles.stream().flatMap(List::stream).map(it -> it.getDelegateStateHandle()).toList();
    Comparator<OperatorStateHandle> order =
        Comparator.comparingInt(handle -> streams.indexOf(handle.getDelegateStateHandle()));
    share.sort(reversed ? order.reversed() : order);
    return new StateObjectCollection<>(share);
  }

  private static StateObjectCollection<KeyedStateHandle> select(
      List<OperatorSubtaskState> old,
      Function<OperatorSubtaskState, StateObjectCollection<KeyedStateHandle>> kind,
      KeyGroupRange keys) {
    List<KeyedStateHandle> handles = new ArrayList<>();
    for (OperatorSubtaskState state : old) {
      StateAssignmentOperation.extractIntersectingState(kind.apply(state), keys, handles);
    }
    return new StateObjectCollection<>(handles);
  }
}
