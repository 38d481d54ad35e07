//! Partitions vectors into cells by nearest centroid. An index's segments share centroids, so a
//! query is compared with them only once.

use lakewright_numeric::{Packed, Rows};
use lance_linalg::distance::dot_f32;

/// Maximum number of cells.
const MAX_CELLS: usize = 512;
/// The k-means sample size per cell.
const SAMPLE: usize = 32;
const ROUNDS: usize = 6;
/// Vectors assigned to cells per batch.
const BATCH_SIZE: usize = 512;

/// The centroids of a partitioning.
pub struct Cells {
    width: usize,
    centres: Vec<f32>,
    /// The squared norms of the centroids.
    squares: Vec<f32>,
}

impl Cells {
    /// Computes centroids deterministically for vectors of `width` dimensions.
    pub fn new(numbers: &[f32], width: usize) -> Self {
        let count = numbers.len() / width;
        let wanted = (count / SAMPLE).min(MAX_CELLS);
        let spread = |limit: usize| -> Vec<f32> {
            let places = (0..limit).map(|n| n * count / limit * width);
            places.map(|at| &numbers[at..at + width]).collect::<Vec<_>>().concat()
        };
        let sample = spread(SAMPLE * wanted);
        let mut cells = Self::around(spread(wanted), width);
        for _ in 0..ROUNDS {
            let homes = cells.homes(&sample);
            let mut members = vec![0.0; cells.count()];
            // An empty cell keeps its centroid.
            let mut centres = cells.centres;
            for (vector, home) in sample.chunks_exact(width).zip(homes) {
                members[home] += 1.0;
                let centre = &mut centres[home * width..];
                let share = 1.0 / members[home];
                centre.iter_mut().zip(vector).for_each(|(mean, x)| *mean += (x - *mean) * share);
            }
            cells = Self::around(centres, width);
        }
        cells
    }

    fn around(centres: Vec<f32>, width: usize) -> Self {
        let squares = centres.chunks_exact(width).map(|centre| dot_f32(centre, centre)).collect();
        Self { width, centres, squares }
    }

    /// Returns the number of cells.
    pub fn count(&self) -> usize {
        self.squares.len()
    }

    /// Returns the number of dimensions.
    pub fn width(&self) -> usize {
        self.width
    }

    /// Returns the memory usage in bytes.
    pub fn memory(&self) -> usize {
        size_of_val(self.centres.as_slice())
    }

    /// Returns the cell of each vector.
    pub fn homes(&self, numbers: &[f32]) -> Vec<usize> {
        let mut centres = Packed::default();
        let mut halves = self.squares.clone();
        centres.set_columns(Rows::new(&self.centres, self.width));
        // The nearest centroid maximizes the dot product minus half its squared norm.
        halves.iter_mut().for_each(|square| *square /= -2.0);
        let mut homes = Vec::with_capacity(numbers.len() / self.width);
        for some in numbers.chunks(BATCH_SIZE * self.width) {
            let mut fits = halves.repeat(some.len() / self.width);
            centres.add_product(Rows::new(some, self.width), &mut fits, self.count());
            homes.extend(fits.chunks_exact(self.count()).map(argmax));
        }
        homes
    }

    /// Returns the distance from the query to the boundary between its cell and each other cell.
    pub fn borders(&self, query: &[f32]) -> Vec<f32> {
        let centres = || self.centres.chunks_exact(self.width).zip(&self.squares);
        let fits: Vec<f32> =
            centres().map(|(centre, square)| dot_f32(query, centre) - square / 2.0).collect();
        let nearest = argmax(&fits);
        let home = &self.centres[nearest * self.width..][..self.width];
        let border = |((centre, square), fit): ((&[f32], &f32), &f32)| {
            // Avoid dividing by zero for centroids that differ only by rounding.
            let squared_distance =
                (square + self.squares[nearest] - 2.0 * dot_f32(home, centre)).max(1e-5);
            (fits[nearest] - fit) / squared_distance.sqrt()
        };
        centres().zip(&fits).map(border).collect()
    }
}

/// Returns the index of the maximum.
fn argmax(numbers: &[f32]) -> usize {
    let more =
        |best: (usize, f32), (at, x): (usize, &f32)| if *x > best.1 { (at, *x) } else { best };
    numbers.iter().enumerate().fold((0, f32::MIN), more).0
}
