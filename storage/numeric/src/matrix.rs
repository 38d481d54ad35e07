//! Matrix multiplication. General-purpose libraries repack the right operand on every call. Model
//! weights are constant, so [`Packed`] packs them once.

use crate::simd::{Width, with_widest};

/// Columns per panel of the right operand.
const PANEL: usize = 32;
/// Panel rows per pass, sized for the L1 cache.
const DEPTH: usize = 192;

type Strip = [f32; PANEL];

/// A row-major matrix view with `width` columns and a row stride of `step`.
#[derive(Clone, Copy, Debug)]
pub struct Rows<'a> {
    numbers: &'a [f32],
    count: usize,
    width: usize,
    step: usize,
}

impl<'a> Rows<'a> {
    /// Creates a view of contiguous rows.
    pub fn new(numbers: &'a [f32], width: usize) -> Self {
        Self { numbers, count: numbers.len() / width, width, step: width }
    }

    /// Selects `width` columns starting at `first`.
    #[must_use]
    pub fn columns(self, first: usize, width: usize) -> Self {
        Self { numbers: &self.numbers[first..], width, ..self }
    }

    #[inline(always)]
    fn row(&self, at: usize) -> &'a [f32] {
        &self.numbers[at * self.step..][..self.width]
    }
}

/// A strip aligned to a cache line. A load that spans two lines takes twice as long.
#[derive(Clone, Copy, Debug)]
#[repr(align(64))]
struct Aligned(Strip);

/// A matrix packed for use as the right operand.
#[derive(Debug, Default)]
pub struct Packed {
    /// Consecutive panels, each with one strip per row. The last panel is zero-padded.
    strips: Vec<Aligned>,
    rows: usize,
    columns: usize,
}

impl Packed {
    fn clear(&mut self, rows: usize, columns: usize) {
        self.rows = rows;
        self.columns = columns;
        self.strips.clear();
        self.strips.resize(columns.div_ceil(PANEL) * rows, Aligned([0.0; PANEL]));
    }

    /// Packs the given matrix.
    pub fn set_rows(&mut self, rows: Rows<'_>) {
        self.clear(rows.count, rows.width);
        for row in 0..rows.count {
            for (panel, part) in rows.row(row).chunks(PANEL).enumerate() {
                self.strips[panel * rows.count + row].0[..part.len()].copy_from_slice(part);
            }
        }
    }

    /// Packs the transpose of the given matrix.
    pub fn set_columns(&mut self, columns: Rows<'_>) {
        self.clear(columns.width, columns.count);
        for column in 0..columns.count {
            let panel = &mut self.strips[column / PANEL * columns.width..];
            for (strip, x) in panel.iter_mut().zip(columns.row(column)) {
                strip.0[column % PANEL] = *x;
            }
        }
    }

    /// Returns the number of rows.
    pub fn rows(&self) -> usize {
        self.rows
    }

    /// Adds `left * self` to `sum`, whose row stride is `step`.
    ///
    /// # Panics
    /// Panics if the dimensions do not match.
    pub fn add_product(&self, left: Rows<'_>, sum: &mut [f32], step: usize) {
        assert_eq!(left.width, self.rows, "matrix dimensions do not match");
        with_widest(
            #[inline(always)]
            |width| match width {
                // Process as many rows as there are accumulator registers for.
                Width::Bits512 => self.add_by::<8, true>(left, sum, step),
                Width::Fused => self.add_by::<3, true>(left, sum, step),
                Width::Plain => self.add_by::<1, false>(left, sum, step),
            },
        );
    }

    #[inline(always)]
    fn add_by<const ROWS: usize, const FUSED: bool>(
        &self,
        left: Rows<'_>,
        sum: &mut [f32],
        step: usize,
    ) {
        for begin in (0..self.rows).step_by(DEPTH) {
            let depth = DEPTH.min(self.rows - begin);
            let left = left.columns(begin, depth);
            for column in (0..self.columns).step_by(PANEL) {
                let strips = &self.strips[column / PANEL * self.rows + begin..][..depth];
                let width = PANEL.min(self.columns - column);
                for first in (0..left.count).step_by(ROWS) {
                    // Pad a partial tile by repeating its first row.
                    let mut rows = [left.row(first); ROWS];
                    for (row, at) in rows.iter_mut().zip(first..left.count) {
                        *row = left.row(at);
                    }
                    let tile = tile::<ROWS, FUSED>(rows, strips);
                    for (product, at) in tile.iter().zip(first..left.count) {
                        let sum = &mut sum[at * step + column..][..width];
                        match <&mut Strip>::try_from(&mut *sum) {
                            Ok(whole) => add(whole, product),
                            Err(_) => add(sum, product),
                        }
                    }
                }
            }
        }
    }
}

#[inline(always)]
fn add(sum: &mut [f32], more: &[f32]) {
    for (sum, x) in sum.iter_mut().zip(more) {
        *sum += x;
    }
}

/// Multiplies rows by a panel, accumulating in registers.
#[inline(always)]
fn tile<const ROWS: usize, const FUSED: bool>(
    mut rows: [&[f32]; ROWS],
    strips: &[Aligned],
) -> [Strip; ROWS] {
    let mut sums = [[0.0; PANEL]; ROWS];
    for row in &mut rows {
        *row = &row[..strips.len()];
    }
    for (at, strip) in strips.iter().enumerate() {
        for (sums, row) in sums.iter_mut().zip(&rows) {
            let x = row[at];
            for (sum, y) in sums.iter_mut().zip(&strip.0) {
                *sum = if FUSED { x.mul_add(*y, *sum) } else { x * y + *sum };
            }
        }
    }
    sums
}

#[cfg(test)]
mod tests {
    //! Compares the kernels with naive multiplication.

    use super::*;

    #[test]
    fn every_kernel_adds_the_product_and_preserves_padding() {
        let some = |count: usize| (0..count).map(|n| (n * 7 % 11) as f32 - 5.0).collect::<Vec<_>>();
        for (rows, depth, columns) in [(1, 1, 1), (9, 200, 33), (16, 384, 64), (5, 31, 7)] {
            let all = some(rows * (depth + 2));
            let right = some(columns * depth);
            let step = columns + 1;
            let left = Rows::new(&all, depth + 2).columns(1, depth);
            for is_transposed in [false, true] {
                let mut packed = Packed::default();
                let mut exact = vec![1.0; rows * step];
                match is_transposed {
                    true => packed.set_columns(Rows::new(&right, depth)),
                    false => packed.set_rows(Rows::new(&right, columns)),
                }
                let steps = if is_transposed { (1, depth) } else { (columns, 1) };
                for (row, column) in (0..rows * columns).map(|n| (n / columns, n % columns)) {
                    let part =
                        |at: usize| left.row(row)[at] * right[at * steps.0 + column * steps.1];
                    exact[row * step + column] += (0..depth).map(part).sum::<f32>();
                }
                let mut sums = [(); 4].map(|()| vec![1.0; rows * step]);
                packed.add_product(left, &mut sums[0], step);
                packed.add_by::<8, true>(left, &mut sums[1], step);
                packed.add_by::<3, true>(left, &mut sums[2], step);
                packed.add_by::<1, false>(left, &mut sums[3], step);
                assert!(sums.iter().all(|sum| *sum == exact), "{rows} x {depth} x {columns}");
            }
        }
    }
}
