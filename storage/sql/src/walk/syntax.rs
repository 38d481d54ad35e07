//! The visitors of `sqlparser` with dynamic dispatch.

use std::ops::ControlFlow;

use datafusion::sql::sqlparser::ast::{
    Expr, ObjectName, Query, Select, Statement, TableFactor, ValueWithSpan, Visit, VisitMut,
    Visitor, VisitorMut,
};

/// Traversals of any syntax node.
pub trait Walk: Visit + VisitMut {
    /// Equivalent to [`Visit::visit`].
    fn walk<V: Visitor>(&self, visitor: &mut V) -> ControlFlow<V::Break> {
        let mut saving = SaveBreak { visitor, result: ControlFlow::Continue(()) };
        let _ = Visit::visit(self, &mut Dynamic::<dyn Visitor<Break = ()> + '_>(&mut saving));
        saving.result
    }

    /// Equivalent to [`VisitMut::visit`].
    fn walk_mut<V: VisitorMut>(&mut self, visitor: &mut V) -> ControlFlow<V::Break> {
        let mut saving = SaveBreak { visitor, result: ControlFlow::Continue(()) };
        let _ = VisitMut::visit(self, &mut Dynamic::<dyn VisitorMut<Break = ()> + '_>(&mut saving));
        saving.result
    }
}

impl<T: Visit + VisitMut> Walk for T {}

/// Gives all visitors the same `Break` type.
struct SaveBreak<'a, V, B> {
    visitor: &'a mut V,
    result: ControlFlow<B>,
}

struct Dynamic<'a, V: ?Sized>(&'a mut V);

macro_rules! forward {
    ($($hook:ident: $node:ty,)*) => {
        forward!(@implement Visitor $($hook: &$node,)*);
        forward!(@implement VisitorMut $($hook: &mut $node,)*);
    };
    (@implement $kind:ident $($hook:ident: $node:ty,)*) => {
        impl<B, V: $kind<Break = B>> $kind for SaveBreak<'_, V, B> {
            type Break = ();

            $(fn $hook(&mut self, node: $node) -> ControlFlow<()> {
                self.result = self.visitor.$hook(node);
                match self.result {
                    ControlFlow::Break(_) => ControlFlow::Break(()),
                    ControlFlow::Continue(()) => ControlFlow::Continue(()),
                }
            })*
        }

        // A hook that a later `sqlparser` adds would otherwise never be called.
        #[deny(clippy::missing_trait_methods)]
        impl<V: $kind<Break = ()> + ?Sized> $kind for Dynamic<'_, V> {
            type Break = ();

            $(fn $hook(&mut self, node: $node) -> ControlFlow<()> {
                self.0.$hook(node)
            })*
        }
    };
}

forward! {
    pre_visit_statement: Statement,
    post_visit_statement: Statement,
    pre_visit_query: Query,
    post_visit_query: Query,
    pre_visit_select: Select,
    post_visit_select: Select,
    pre_visit_table_factor: TableFactor,
    post_visit_table_factor: TableFactor,
    pre_visit_relation: ObjectName,
    post_visit_relation: ObjectName,
    pre_visit_expr: Expr,
    post_visit_expr: Expr,
    pre_visit_value: ValueWithSpan,
    post_visit_value: ValueWithSpan,
}

/// Visits each expression before its operands.
pub fn visit_expressions<B>(
    node: &impl Walk,
    mut visit: impl FnMut(&Expr) -> ControlFlow<B>,
) -> ControlFlow<B> {
    struct Each<'a, B>(&'a mut dyn FnMut(&Expr) -> ControlFlow<B>);
    impl<B> Visitor for Each<'_, B> {
        type Break = B;

        fn pre_visit_expr(&mut self, expr: &Expr) -> ControlFlow<B> {
            self.0(expr)
        }
    }
    node.walk(&mut Each(&mut visit))
}

/// Visits each expression after its operands.
pub fn visit_expressions_mut<B>(
    node: &mut impl Walk,
    mut visit: impl FnMut(&mut Expr) -> ControlFlow<B>,
) -> ControlFlow<B> {
    struct Each<'a, B>(&'a mut dyn FnMut(&mut Expr) -> ControlFlow<B>);
    impl<B> VisitorMut for Each<'_, B> {
        type Break = B;

        fn post_visit_expr(&mut self, expr: &mut Expr) -> ControlFlow<B> {
            self.0(expr)
        }
    }
    node.walk_mut(&mut Each(&mut visit))
}

/// Visits each table name.
pub fn visit_relations<B>(
    node: &impl Walk,
    mut visit: impl FnMut(&ObjectName) -> ControlFlow<B>,
) -> ControlFlow<B> {
    struct Each<'a, B>(&'a mut dyn FnMut(&ObjectName) -> ControlFlow<B>);
    impl<B> Visitor for Each<'_, B> {
        type Break = B;

        fn pre_visit_relation(&mut self, name: &ObjectName) -> ControlFlow<B> {
            self.0(name)
        }
    }
    node.walk(&mut Each(&mut visit))
}
