//! Tracks the state and failure history of a supervisor's children.

use std::collections::HashMap;
use std::hash::Hash;
use std::time::Instant;

use ractor::{ActorCell, ActorId, ActorRef};

use super::restart::{History, RestartPolicy, Verdict};

/// The state of a child.
#[derive(Debug)]
pub enum ChildState<M> {
    /// Running.
    Running(ActorRef<M>),
    /// Waiting to restart after a failure.
    Waiting,
    /// Ready to restart.
    Due,
    /// Failed permanently.
    Broken {
        /// The last failure.
        reason: String,
    },
}

#[derive(Debug)]
struct Child<M> {
    life: ChildState<M>,
    history: History,
    /// Failures of its source, which never break it.
    outages: History,
}

impl<M> Default for Child<M> {
    fn default() -> Self {
        Self { life: ChildState::Waiting, history: History::default(), outages: History::default() }
    }
}

/// A supervisor's children of one kind.
#[derive(Debug)]
pub struct Children<K, M> {
    by_key: HashMap<K, Child<M>>,
    by_actor: HashMap<ActorId, K>,
}

impl<K, M> Default for Children<K, M> {
    fn default() -> Self {
        Self { by_key: HashMap::new(), by_actor: HashMap::new() }
    }
}

impl<K: Clone + Eq + Hash, M> Children<K, M> {
    /// Returns whether the child is running, waiting or broken.
    pub fn contains(&self, key: &K) -> bool {
        self.by_key.get(key).is_some_and(|c| !matches!(c.life, ChildState::Due))
    }

    /// Marks a waiting child as ready to restart.
    pub fn wake(&mut self, key: &K) {
        if let Some(child) = self.by_key.get_mut(key)
            && matches!(child.life, ChildState::Waiting)
        {
            child.life = ChildState::Due;
        }
    }

    /// Returns all keys.
    pub fn keys(&self) -> Vec<K> {
        self.by_key.keys().cloned().collect()
    }

    /// Returns the running children.
    pub fn running(&self) -> impl Iterator<Item = (&K, &ActorRef<M>)> {
        self.by_key.iter().filter_map(|(k, c)| match &c.life {
            ChildState::Running(actor) => Some((k, actor)),
            _ => None,
        })
    }

    /// Returns a running child's actor.
    pub fn get(&self, key: &K) -> Option<&ActorRef<M>> {
        match &self.by_key.get(key)?.life {
            ChildState::Running(actor) => Some(actor),
            _ => None,
        }
    }

    /// Records that a child started.
    pub fn record_start(&mut self, key: K, actor: ActorRef<M>) {
        self.by_actor.insert(actor.get_id(), key.clone());
        self.by_key.entry(key).or_default().life = ChildState::Running(actor);
    }

    /// Removes a child and its failure history.
    pub fn forget(&mut self, key: &K) -> Option<ActorRef<M>> {
        match self.by_key.remove(key)?.life {
            ChildState::Running(actor) => {
                self.by_actor.remove(&actor.get_id());
                Some(actor)
            }
            _ => None,
        }
    }

    /// Removes a child that stopped normally and returns its key.
    pub fn record_exit(&mut self, actor: ActorId) -> Option<K> {
        let key = self.by_actor.remove(&actor)?;
        self.by_key.remove(&key);
        Some(key)
    }

    /// Records a failure and decides whether to restart the child.
    pub fn record_failure(
        &mut self,
        key: &K,
        reason: &str,
        is_permanent: bool,
        policy: &RestartPolicy,
    ) -> Verdict {
        let child = self.by_key.entry(key.clone()).or_default();
        if let ChildState::Running(actor) = &child.life {
            self.by_actor.remove(&actor.get_id());
        }
        let verdict = if is_permanent {
            Verdict::Broken
        } else {
            policy.decide(&mut child.history, Instant::now())
        };
        child.life = match verdict {
            Verdict::Restart(_) => ChildState::Waiting,
            Verdict::Broken => ChildState::Broken { reason: reason.to_owned() },
        };
        verdict
    }

    /// Marks a child as waiting without counting a failure.
    pub fn record_interruption(&mut self, key: &K) {
        if let Some(child) = self.by_key.get_mut(key) {
            if let ChildState::Running(actor) = &child.life {
                self.by_actor.remove(&actor.get_id());
            }
            child.life = ChildState::Waiting;
        }
    }

    /// Marks a child as waiting for its source, whatever the verdict on that source's failures.
    pub fn record_outage(&mut self, key: &K, policy: &RestartPolicy) -> Verdict {
        self.record_interruption(key);
        policy.decide(&mut self.by_key.entry(key.clone()).or_default().outages, Instant::now())
    }

    /// Marks a child as waiting, even if it is broken, and keeps its failure history.
    pub fn defer_restart(&mut self, key: &K) {
        let child = self.by_key.entry(key.clone()).or_default();
        child.life = ChildState::Waiting;
    }

    /// Returns an actor's key.
    pub fn key_of(&self, actor: &ActorCell) -> Option<K> {
        self.by_actor.get(&actor.get_id()).cloned()
    }
}

#[cfg(test)]
mod tests {
    //! Tests of failure counting.

    use super::*;

    #[test]
    fn interruptions_do_not_count_as_failures() {
        let mut children = Children::<u8, ()>::default();
        let policy = RestartPolicy::default();
        assert!(matches!(
            children.record_failure(&1, "it failed", false, &policy),
            Verdict::Restart(_)
        ));
        for _ in 0..100 {
            children.wake(&1);
            children.record_interruption(&1);
            children.record_outage(&1, &policy);
            assert!(children.contains(&1), "it waits");
        }
        children.wake(&1);
        assert!(matches!(
            children.record_failure(&1, "it failed", false, &policy),
            Verdict::Restart(_)
        ));
    }

    #[test]
    fn deferred_child_keeps_its_failure_history() {
        let mut children = Children::<u8, ()>::default();
        let policy = RestartPolicy::default();
        while !matches!(children.record_failure(&1, "again", false, &policy), Verdict::Broken) {
            children.wake(&1);
        }
        children.defer_restart(&1);
        assert!(children.contains(&1), "the child is still waiting");
        children.wake(&1);
        assert!(!children.contains(&1), "the child is ready to restart");
        assert!(
            matches!(children.record_failure(&1, "again", false, &policy), Verdict::Broken),
            "the maximum backoff still applies"
        );
    }
}
