//! BERT weights and inference. Windows are concatenated, so no work is spent on padding.

use arrow_array::types::{ArrowPrimitiveType, Float16Type};
use lakewright_numeric::{Activation, Norm, Packed, Rows, softmax};
use safetensors::{Dtype, SafeTensors};
use serde::Deserialize;

/// The model's `config.json`.
#[derive(Debug, Deserialize)]
pub struct Config {
    hidden_size: usize,
    num_hidden_layers: usize,
    num_attention_heads: usize,
    intermediate_size: usize,
    vocab_size: usize,
    pub max_position_embeddings: usize,
    type_vocab_size: usize,
    hidden_act: Activation,
    layer_norm_eps: f32,
}

/// Converts the little-endian data of a floating-point tensor.
fn floats(kind: Dtype, data: &[u8]) -> Option<Vec<f32>> {
    type Half = <Float16Type as ArrowPrimitiveType>::Native;
    fn each<const N: usize>(data: &[u8], convert: impl Fn([u8; N]) -> f32) -> Vec<f32> {
        data.as_chunks::<N>().0.iter().copied().map(convert).collect()
    }
    match kind {
        Dtype::F16 => Some(each(data, |bytes| Half::from_le_bytes(bytes).to_f32())),
        Dtype::BF16 => {
            Some(each(data, |[low, high]: [u8; 2]| f32::from_le_bytes([0, 0, low, high])))
        }
        Dtype::F32 => Some(each(data, f32::from_le_bytes)),
        Dtype::F64 => Some(each(data, |bytes| f64::from_le_bytes(bytes) as f32)),
        _ => None,
    }
}

/// The weights file. Errors include the tensor name.
struct Weights<'a> {
    file: SafeTensors<'a>,
    /// The prefix of all tensor names.
    prefix: &'static str,
}

impl Weights<'_> {
    fn numbers(&self, name: &str, shape: &[usize]) -> Result<Vec<f32>, String> {
        let tensor = self.file.tensor(&format!("{}{name}", self.prefix));
        let tensor = tensor.map_err(|e| format!("{name}: {e}"))?;
        if tensor.shape() != shape || shape.contains(&0) {
            return Err(format!(
                "tensor {name} has shape {:?}, expected {shape:?}",
                tensor.shape()
            ));
        }
        let kind = tensor.dtype();
        floats(kind, tensor.data()).ok_or_else(|| {
            format!("tensor {name} has type {kind:?}, expected F16, BF16, F32 or F64")
        })
    }

    fn linear(&self, name: &str, from: usize, to: usize) -> Result<Linear, String> {
        let mut weight = Packed::default();
        weight.set_columns(Rows::new(&self.numbers(&format!("{name}.weight"), &[to, from])?, from));
        Ok(Linear { weight, bias: self.numbers(&format!("{name}.bias"), &[to])? })
    }

    fn norm(&self, name: &str, config: &Config) -> Result<Norm, String> {
        let parameter =
            |part| self.numbers(&format!("{name}.LayerNorm.{part}"), &[config.hidden_size]);
        // Early BERT models use the names `gamma` and `beta`.
        let either = |part, old| parameter(part).or_else(|why| parameter(old).map_err(|_| why));
        let weight = either("weight", "gamma")?;
        let bias = either("bias", "beta")?;
        Ok(Norm { weight, bias, epsilon: config.layer_norm_eps })
    }
}

struct Linear {
    weight: Packed,
    bias: Vec<f32>,
}

impl Linear {
    fn product(&self, x: &[f32], sum: &mut [f32]) {
        self.weight.add_product(Rows::new(x, self.weight.rows()), sum, self.bias.len());
    }

    /// Writes the layer's output for `x` to `out`.
    fn set(&self, x: &[f32], out: &mut Vec<f32>) {
        out.clear();
        (0..x.len() / self.weight.rows()).for_each(|_| out.extend_from_slice(&self.bias));
        self.product(x, out);
    }

    /// Adds the layer's output for `x` to `sum`.
    fn add(&self, x: &[f32], sum: &mut [f32]) {
        for row in sum.chunks_exact_mut(self.bias.len()) {
            row.iter_mut().zip(&self.bias).for_each(|(sum, bias)| *sum += bias);
        }
        self.product(x, sum);
    }
}

/// Buffers reused across layers, which avoids the cost of zeroing new pages.
#[derive(Default)]
pub struct Scratch {
    /// Queries, keys and values.
    parts: [Vec<f32>; 3],
    /// The keys or the values of one head.
    factor: Packed,
    fit: Vec<f32>,
    between: Vec<f32>,
    tokens: Vec<f32>,
}

struct Layer {
    /// The query, key and value projections.
    parts: [Linear; 3],
    attended: Linear,
    attended_norm: Norm,
    inner: Linear,
    outer: Linear,
    norm: Norm,
}

impl Layer {
    fn new(config: &Config, weights: &Weights<'_>, number: usize) -> Result<Self, String> {
        let size = config.hidden_size;
        let inner = config.intermediate_size;
        let name = |part: &str| format!("encoder.layer.{number}.{part}");
        let attention =
            |part: &str| weights.linear(&name(&format!("attention.{part}")), size, size);
        Ok(Self {
            parts: [attention("self.query")?, attention("self.key")?, attention("self.value")?],
            attended: attention("output.dense")?,
            attended_norm: weights.norm(&name("attention.output"), config)?,
            inner: weights.linear(&name("intermediate.dense"), size, inner)?,
            outer: weights.linear(&name("output.dense"), inner, size)?,
            norm: weights.norm(&name("output"), config)?,
        })
    }

    fn apply(&self, config: &Config, windows: &[&[u32]], scratch: &mut Scratch) {
        let Scratch { parts, factor, fit, between, tokens } = scratch;
        let size = config.hidden_size;
        let head = size / config.num_attention_heads;
        self.parts.iter().zip(&mut *parts).for_each(|(linear, out)| linear.set(tokens, out));
        between.clear();
        between.resize(tokens.len(), 0.0);
        let mut at = 0;
        for length in windows.iter().map(|window| window.len()) {
            let window = parts.each_ref().map(|all| Rows::new(&all[at..][..length * size], size));
            for first in (0..size).step_by(head) {
                let [query, key, value] = window.map(|part| part.columns(first, head));
                fit.clear();
                fit.resize(length * length, 0.0);
                factor.set_columns(key);
                factor.add_product(query, fit, length);
                softmax(fit, length, 1.0 / (head as f32).sqrt());
                factor.set_rows(value);
                factor.add_product(Rows::new(fit, length), &mut between[at + first..], size);
            }
            at += length * size;
        }
        self.attended.add(between, tokens);
        self.attended_norm.apply(tokens);
        self.inner.set(tokens, between);
        config.hidden_act.apply(between);
        self.outer.add(between, tokens);
        self.norm.apply(tokens);
    }
}

/// The model.
pub struct Bert {
    config: Config,
    words: Vec<f32>,
    /// Position embeddings, with the first token type embedding already added.
    places: Vec<f32>,
    norm: Norm,
    layers: Vec<Layer>,
}

impl Bert {
    /// Loads a model from a safetensors file.
    pub fn new(config: Config, file: &[u8]) -> Result<Self, String> {
        let file = SafeTensors::deserialize(file).map_err(|e| e.to_string())?;
        let is_within = file.tensor("bert.embeddings.word_embeddings.weight").is_ok();
        let weights = Weights { file, prefix: if is_within { "bert." } else { "" } };
        let size = config.hidden_size;
        let heads = config.num_attention_heads;
        if size.checked_rem(heads) != Some(0) {
            return Err(format!("hidden size {size} is not divisible by {heads} attention heads"));
        }
        let table = |name: &str, rows| {
            weights.numbers(&format!("embeddings.{name}_embeddings.weight"), &[rows, size])
        };
        let mut places = table("position", config.max_position_embeddings)?;
        let kinds = table("token_type", config.type_vocab_size)?;
        places.iter_mut().zip(kinds[..size].iter().cycle()).for_each(|(x, kind)| *x += kind);
        let layer = |number| Layer::new(&config, &weights, number);
        Ok(Self {
            words: table("word", config.vocab_size)?,
            places,
            norm: weights.norm("embeddings", &config)?,
            layers: (0..config.num_hidden_layers).map(layer).collect::<Result<_, _>>()?,
            config,
        })
    }

    /// Returns the number of dimensions.
    pub fn width(&self) -> usize {
        self.config.hidden_size
    }

    /// Returns the concatenated token vectors, or `None` if a token ID or position is out of range.
    pub fn vectors<'a>(&self, windows: &[&[u32]], scratch: &'a mut Scratch) -> Option<&'a [f32]> {
        let size = self.width();
        scratch.tokens.clear();
        for (place, token) in windows.iter().flat_map(|window| window.iter().enumerate()) {
            let word = self.words.chunks_exact(size).nth(*token as usize)?;
            let place = self.places.chunks_exact(size).nth(place)?;
            scratch.tokens.extend(word.iter().zip(place).map(|(word, place)| word + place));
        }
        self.norm.apply(&mut scratch.tokens);
        self.layers.iter().for_each(|layer| layer.apply(&self.config, windows, scratch));
        Some(&scratch.tokens)
    }
}

#[cfg(test)]
mod tests {
    use super::{Dtype, floats};

    #[test]
    fn weights_of_every_float_type_are_read() {
        for (kind, data) in [
            (Dtype::F16, &[0x00, 0xBE][..]),
            (Dtype::BF16, &[0xC0, 0xBF][..]),
            (Dtype::F32, &(-1.5_f32).to_le_bytes()[..]),
            (Dtype::F64, &(-1.5_f64).to_le_bytes()[..]),
        ] {
            assert_eq!(floats(kind, data), Some(vec![-1.5]));
        }
        assert_eq!(floats(Dtype::I8, &[1]), None);
    }
}
