package io.sinkproof.flink;

import io.sinkproof.jvm.Refusal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
  /** An operator's state and committables, by subtask, and the subtasks that had finished. */
  record Part(
      Map<Integer, OperatorSubtaskState> states,
      Map<Integer, List<Committables.Held>> held,
      Set<Integer> finished) {}

  private final long number;
  private final long id;
  private final Layout layout;
  private final Map<OperatorID, Part> parts = new HashMap<>();
  private final Map<OperatorID, byte[]> coordinators = new HashMap<>();

  /** Takes its number in the journal, and that which the tasks see. A later job may reuse that. */
  Snapshot(long number, long id, Layout layout) {
    this.number = number;
    this.id = id;
    this.layout = layout;
  }

  long number() {
    return number;
  }

  long id() {
    return id;
  }

  /** Returns the operators of the job that took it. */
  Layout layout() {
    return layout;
  }

  synchronized Part part(OperatorID operator) {
    return parts.computeIfAbsent(
        operator, key -> new Part(new TreeMap<>(), new TreeMap<>(), new HashSet<>()));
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
    committables.forEach((owner, list) -> part(owner).held().put(index, list));
    boolean holdsData = coordinators.values().stream().anyMatch(it -> it != null && it.length > 0);
    for (OperatorIDPair ids : vertex.getOperatorIDs()) {
      OperatorID operator = ids.getGeneratedOperatorID();
      OperatorSubtaskState state = task == null ? null : task.getSubtaskStateByOperatorID(operator);
      state = state == null ? OperatorSubtaskState.builder().build() : state;
      part(operator).states().put(index, state);
      holdsData |= !committables.containsKey(operator) && holdsData(state);
    }
    return holdsData;
  }

  synchronized void addFinished(JobVertex vertex, int index) {
    vertex
        .getOperatorIDs()
        .forEach(ids -> part(ids.getGeneratedOperatorID()).finished().add(index));
  }

  /** Returns whether all subtasks had finished, so that Flink does not run its operators again. */
  synchronized boolean isFinished(JobVertex vertex) {
    return vertex.getOperatorIDs().stream()
        .map(ids -> part(ids.getGeneratedOperatorID()))
        .allMatch(
            part -> !part.states().isEmpty() && part.finished().equals(part.states().keySet()));
  }

  synchronized boolean hasUnionState(JobVertex vertex) {
    return vertex.getOperatorIDs().stream()
        .flatMap(ids -> part(ids.getGeneratedOperatorID()).states().values().stream())
        .flatMap(state -> state.getManagedOperatorState().stream())
        .flatMap(handle -> handle.getStateNameToPartitionOffsets().values().stream())
        .anyMatch(list -> list.getDistributionMode() == OperatorStateHandle.Mode.UNION);
  }

  synchronized boolean hasState(JobVertex vertex) {
    return vertex.getOperatorIDs().stream()
        .map(ids -> part(ids.getGeneratedOperatorID()).states())
        .flatMap(subtasks -> subtasks.values().stream())
        .anyMatch(OperatorSubtaskState::hasState);
  }

  /** Returns the committables that a subtask may get: its own, or any after rescaling. */
  synchronized List<Committables.Held> committables(OperatorID owner, JobVertex vertex, int index) {
    Map<Integer, List<Committables.Held>> old = part(owner).held();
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
      var old = List.copyOf(part(operator).states().values());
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

  /** Returns the same state for the operators of a later job. */
  synchronized Snapshot inheritedBy(Inheritance inheritance) throws Refusal {
    Snapshot copy = new Snapshot(number, id, inheritance.later());
    for (Layout.Operator operator : layout.operators()) {
      OperatorID old = operator.running();
      boolean hasState =
          coordinators.get(old) != null
              || part(old).states().values().stream().anyMatch(OperatorSubtaskState::hasState);
      inheritance
          .heirOf(operator, hasState, holdsData(old))
          .ifPresent(
              heir -> {
                copy.parts.put(heir.running(), part(old));
                copy.coordinators.put(heir.running(), coordinators.get(old));
              });
    }
    return copy;
  }

  /** Returns whether the state of any operator has an entry. */
  synchronized boolean holdsData() {
    return layout.operators().stream().anyMatch(operator -> holdsData(operator.running()));
  }

  private boolean holdsData(OperatorID operator) {
    byte[] coordinator = coordinators.get(operator);
    return coordinator != null && coordinator.length > 0
        || part(operator).states().values().stream().anyMatch(state -> holdsData(state));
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
